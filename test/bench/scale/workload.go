// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/images"
)

// endpointsPerService is also the default capacity of an EndpointSlice.
const endpointsPerService = 100

// runPods starts count pods on each host, and waits until all are Ready. A pod has one container and the default token volume.
func runPods(ctx context.Context, client kubernetes.Interface, hosts []*fleet.Host, count int) error {
	pods := client.CoreV1().Pods(metav1.NamespaceDefault)
	var names []string
	for i := range count {
		for _, h := range hosts {
			pod, err := pods.Create(ctx, &v1.Pod{
				ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("%s-%d", h.Name(), i)},
				Spec:       v1.PodSpec{NodeName: h.Node(), Containers: []v1.Container{{Name: "main", Image: images.Busybox}}},
			}, metav1.CreateOptions{})
			if err != nil {
				return err
			}
			names = append(names, pod.Name)
		}
	}
	return fleet.Await(ctx, names, func(name string) error {
		pod, err := pods.Get(ctx, name, metav1.GetOptions{})
		if err == nil && !slices.ContainsFunc(pod.Status.Conditions, isReady) {
			err = fmt.Errorf("pod %s is not Ready: %+v", name, pod.Status)
		}
		return err
	})
}

func isReady(c v1.PodCondition) bool { return c.Type == v1.PodReady && c.Status == v1.ConditionTrue }

func serviceName(i int) string { return fmt.Sprintf("service-%d", i) }

// createServices creates Services whose endpoints look like pods on ordinary nodes. Nothing connects to them.
func createServices(ctx context.Context, client kubernetes.Interface, count int) error {
	address := netip.MustParseAddr("100.64.0.0")
	for i := range count {
		name := serviceName(i)
		service := &v1.Service{
			ObjectMeta: metav1.ObjectMeta{Name: name},
			Spec:       v1.ServiceSpec{Ports: []v1.ServicePort{{Name: "http", Port: 80}}},
		}
		if _, err := client.CoreV1().Services(metav1.NamespaceDefault).Create(ctx, service, metav1.CreateOptions{}); err != nil {
			return err
		}
		slice := &discoveryv1.EndpointSlice{
			ObjectMeta:  metav1.ObjectMeta{Name: name, Labels: map[string]string{discoveryv1.LabelServiceName: name}},
			AddressType: discoveryv1.AddressTypeIPv4, Ports: []discoveryv1.EndpointPort{{Name: ptr.To("http"), Port: ptr.To[int32](8080)}},
		}
		for j := range endpointsPerService {
			address = address.Next()
			slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{
				Addresses: []string{address.String()}, NodeName: ptr.To(fmt.Sprintf("worker-%d", j)),
				Conditions: discoveryv1.EndpointConditions{Ready: ptr.To(true), Serving: ptr.To(true), Terminating: ptr.To(false)},
				TargetRef: &v1.ObjectReference{
					Kind:      "Pod",
					Namespace: metav1.NamespaceDefault,
					Name:      fmt.Sprintf("%s-%d", name, j),
					UID:       types.UID(fmt.Sprintf("%018d%018d", i, j)),
				},
			})
		}
		if _, err := client.DiscoveryV1().EndpointSlices(metav1.NamespaceDefault).Create(ctx, slice, metav1.CreateOptions{}); err != nil {
			return err
		}
	}
	return nil
}

// flapEndpoint changes the readiness of one endpoint every second for the duration.
func flapEndpoint(ctx context.Context, client kubernetes.Interface, duration time.Duration) error {
	for i := range int(duration.Seconds()) {
		patch := fmt.Appendf(nil, `[{"op": "replace", "path": "/endpoints/0/conditions/ready", "value": %t}]`, i%2 == 1)
		_, err := client.DiscoveryV1().EndpointSlices(metav1.NamespaceDefault).Patch(ctx, serviceName(0), types.JSONPatchType, patch, metav1.PatchOptions{})
		if err != nil {
			return err
		}
		if err := pause(ctx, time.Second); err != nil {
			return err
		}
	}
	return nil
}

func pause(ctx context.Context, duration time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(duration):
		return nil
	}
}
