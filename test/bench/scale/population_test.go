// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestARunningPodHasTheStatedSize(t *testing.T) {
	if size := (population{pods: 30000, created: metav1.Now()}).pod(12345, ready).Size(); size < 7700 || size > 7900 {
		t.Errorf("got %d bytes, want about 7,800", size)
	}
}

// TestChurnKeepsTheClusterConsistent replaces each pod twice.
func TestChurnKeepsTheClusterConsistent(t *testing.T) {
	p := population{pods: minClusterPods}
	pods, owners := map[string]*v1.Pod{}, map[string]string{}
	for i := range p.pods {
		pod := p.pod(i, ready)
		pods[pod.Name] = pod
		owners[pod.Status.PodIP] = pod.Name
	}
	writes := map[string]int{}
	for n := range 2 * p.pods * int(stages) {
		for _, w := range p.step(n) {
			if n >= p.pods*int(stages) {
				writes[fmt.Sprintf("%T", w.object)]++
			}
			switch object := w.object.(type) {
			case *v1.Pod:
				address := object.Status.PodIP
				if owner := owners[address]; address != "" && owner != object.Name && pods[owner] != nil {
					t.Fatalf("step %d: %s and %s have the address %s", n, owner, object.Name, address)
				}
				owners[address] = object.Name
				pods[object.Name] = object
				if w.delete {
					delete(pods, object.Name)
				}
			case *discoveryv1.EndpointSlice:
				for _, endpoint := range object.Endpoints {
					pod := pods[endpoint.TargetRef.Name]
					if pod == nil || pod.Status.Phase != v1.PodRunning || pod.Status.PodIP != endpoint.Addresses[0] ||
						*endpoint.Conditions.Terminating != (pod.DeletionTimestamp != nil) {
						t.Fatalf("step %d: the endpoint %v does not match its pod", n, &endpoint)
					}
				}
			}
		}
	}
	if diff := cmp.Diff(map[string]int{"*v1.Pod": 7 * p.pods, "*v1.EndpointSlice": 4 * p.pods}, writes); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
}
