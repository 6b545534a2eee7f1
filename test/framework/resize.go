// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"strconv"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"

	"github.com/tombolo-dev/tombolo/test/poll"
)

// CPUAndMemory returns a list with these quantities.
func CPUAndMemory(cpu, memory string) v1.ResourceList {
	return v1.ResourceList{v1.ResourceCPU: resource.MustParse(cpu), v1.ResourceMemory: resource.MustParse(memory)}
}

// WithResources gives a container its requests and limits.
func WithResources(container int, requests, limits v1.ResourceList) func(*v1.Pod) {
	return func(p *v1.Pod) {
		p.Spec.Containers[container].Resources = v1.ResourceRequirements{Requests: requests, Limits: limits}
	}
}

// ResizePod changes the pod through its subresource.
func ResizePod(f *Fixture, pod *v1.Pod, edit func(*v1.Pod)) {
	f.Helper()
	Must(f.T, retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		pod, err := f.GetPod(pod)
		if err != nil {
			return err
		}
		edit(pod)
		_, err = f.Client().CoreV1().Pods(f.Namespace).UpdateResize(f.Context(), pod.Name, pod, metav1.UpdateOptions{})
		return err
	}))
}

// PodResized matches a pod whose status reports the requested resources and no resize in progress.
func PodResized(container int) func(*v1.Pod) error {
	return func(p *v1.Pod) error {
		for _, c := range p.Status.Conditions {
			if c.Type == v1.PodResizePending || c.Type == v1.PodResizeInProgress {
				return fmt.Errorf("condition %+v", c)
			}
		}
		want, status := p.Spec.Containers[container].Resources, p.Status.ContainerStatuses[container]
		if status.Resources == nil || !equality.Semantic.DeepEqual(*status.Resources, want) ||
			!equality.Semantic.DeepEqual(status.AllocatedResources, want.Requests) || p.Status.ObservedGeneration != p.Generation {
			return fmt.Errorf("generation %d of %d, container %+v", p.Status.ObservedGeneration, p.Generation, status)
		}
		return PodReady(p)
	}
}

// ContainerCgroup holds a container's cgroup settings: its CPU quota in millicores, its memory limit in bytes, and its relative CPU weight.
type ContainerCgroup struct{ CPU, Memory, Weight int64 }

// ReadContainerCgroup reads the files of a container's cgroup, of version 2 or 1.
func ReadContainerCgroup(f *Fixture, pod *v1.Pod, container string) ContainerCgroup {
	f.Helper()
	var text []string
	poll.Eventually(f.T, Timeout, "the files of the cgroup are read", func() error { // a node that was just started may not serve yet
		out, err := f.TryKubectl(nil, "exec", pod.Name, "-c", container, "--", "sh", "-c",
			`cd /sys/fs/cgroup; cat cpu.max memory.max cpu.weight 2> /dev/null || cat cpu/cpu.cfs_quota_us cpu/cpu.cfs_period_us memory/memory.limit_in_bytes cpu/cpu.shares`)
		text = strings.Fields(out)
		return err
	})
	if len(text) != 4 {
		f.Fatalf("cgroup of container %s: %q", container, text)
	}
	var n [4]int64
	for i := range text {
		var err error
		n[i], err = strconv.ParseInt(text[i], 10, 64) // "max" is no number, but nobody here has no limit
		Must(f.T, err)
	}
	return ContainerCgroup{CPU: n[0] * 1000 / n[1], Memory: n[2], Weight: n[3]}
}

// Mebibyte is in bytes.
const Mebibyte = 1 << 20
