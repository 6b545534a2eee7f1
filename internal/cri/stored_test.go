// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"maps"
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredLabelsIdentifyTheOwnerAndThePod(t *testing.T) {
	stored.Each(t, "pods", "0.1", func(f *stored.Fixture) {
		pod, node := stored.Object[v1.Pod](f, "app"), stored.Object[v1.Node](f, "edge")
		want := Identity{Cluster: node.Annotations["tombolo.dev/cluster"], Node: node.Name}.Labels()
		maps.Copy(want, map[string]string{LabelPodUID: string(pod.UID), LabelPodName: pod.Name, LabelPodNamespace: pod.Namespace})
		selected := func(labels map[string]string) bool {
			for key, value := range want {
				if labels[key] != value {
					return false
				}
			}
			return IsLabelled(labels)
		}
		var names []string
		for _, sandbox := range f.Sandboxes {
			if selected(sandbox.GetLabels()) {
				names = append(names, sandbox.GetMetadata().GetName())
			}
		}
		for _, c := range f.Containers {
			if selected(c.GetLabels()) {
				names = append(names, c.GetLabels()[LabelContainerName])
			}
		}
		slices.Sort(names)
		f.Equal("the selected sandbox and containers", slices.Compact(names), []string{"app", "init", "main", "sidecar"})
	})
}

func TestStoredContainersAreKeptAndRestoreTheirPod(t *testing.T) {
	stored.Each(t, "pods", "0.1", func(f *stored.Fixture) {
		pod := stored.Object[v1.Pod](f, "app")
		var containers []ContainerStatus
		for _, c := range f.Containers {
			if c.GetLabels()[LabelPodUID] == string(pod.UID) {
				containers = append(containers, ContainerFacts(&runtimeapi.ContainerStatus{
					Id: c.GetId(), Metadata: c.GetMetadata(), CreatedAt: c.GetCreatedAt(), Labels: c.GetLabels(), Annotations: c.GetAnnotations(),
				}))
			}
		}
		status := AssemblePodStatus(pod.UID, pod.Name, pod.Namespace, nil, containers, time.Time{})
		restarts := map[string]int32{"main": 1}
		if f.Since("0.2") {
			restarts["main"] = 2
		}
		for _, spec := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
			newest := status.Containers[slices.IndexFunc(status.Containers, func(c ContainerStatus) bool { return c.Name == spec.Name })]
			f.Equal("the hash of "+spec.Name, ContainerHash(&spec), newest.Hash)
			f.Equal("the restart count of "+spec.Name, newest.RestartCount, restarts[spec.Name])
		}

		restored, err := RestorePod(status)
		f.Must(err)
		main := pod.Spec.Containers[0]
		f.Equal("the grace period", restored.Spec.TerminationGracePeriodSeconds, pod.Spec.TerminationGracePeriodSeconds)
		f.Equal("the container", restored.Spec.Containers[0], v1.Container{
			Name: main.Name, Ports: main.Ports, Lifecycle: main.Lifecycle,
			TerminationMessagePath: main.TerminationMessagePath, TerminationMessagePolicy: main.TerminationMessagePolicy,
		})
	})
}
