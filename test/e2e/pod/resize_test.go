// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// resizing returns the message of the pod's condition about a resize, if it has one of this type and reason.
func resizing(kind v1.PodConditionType, reason string) func(*v1.Pod) error {
	return func(p *v1.Pod) error {
		for _, c := range p.Status.Conditions {
			if c.Type == kind && c.Reason == reason && c.Status == v1.ConditionTrue && c.ObservedGeneration == p.Generation {
				return nil
			}
		}
		return fmt.Errorf("conditions %+v", p.Status.Conditions)
	}
}

// TestResizeChangesTheCgroupOfARunningContainer resizes up and down.
func TestResizeChangesTheCgroupOfARunningContainer(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("elastic", `exec sleep 1d`, framework.WithResources(0, framework.CPUAndMemory("20m", "32Mi"), framework.CPUAndMemory("200m", "64Mi")))))
	f.AwaitPod(pod, framework.Timeout, "has what it asks for", framework.PodResized(0))
	before := framework.ReadContainerCgroup(f, pod, "main")
	if before.CPU != 200 || before.Memory != 64*framework.Mebibyte {
		t.Errorf("made with %+v", before)
	}
	framework.ResizePod(f, pod, framework.WithResources(0, framework.CPUAndMemory("60m", "48Mi"), framework.CPUAndMemory("400m", "128Mi")))
	f.AwaitPod(pod, framework.Timeout, "has more", framework.PodResized(0))
	if more := framework.ReadContainerCgroup(f, pod, "main"); more.CPU != 400 || more.Memory != 128*framework.Mebibyte || more.Weight <= before.Weight {
		t.Errorf("after it has grown: %+v, was %+v", more, before)
	}
	f.AwaitEvent(pod, "ResizeCompleted", `Pod resize completed: {"containers":[{"name":"main","resources":{"limits":{"cpu":"400m","memory":"128Mi"}`)
	framework.ResizePod(f, pod, framework.WithResources(0, framework.CPUAndMemory("20m", "32Mi"), framework.CPUAndMemory("100m", "48Mi")))
	f.AwaitPod(pod, framework.Timeout, "has less", framework.PodResized(0))
	if less := framework.ReadContainerCgroup(f, pod, "main"); less.CPU != 100 || less.Memory != 48*framework.Mebibyte || less.Weight != before.Weight {
		t.Errorf("after it has shrunk: %+v", less)
	}
	f.RequireNeverRestarted(pod)
}

// TestResizeBelowMemoryUsageIsReportedWithoutKill requests a limit at which the kernel would OOM-kill the process.
func TestResizeBelowMemoryUsageIsReportedWithoutKill(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := f.CreatePod(f.NewPod("full", `dd if=/dev/zero of=/dev/shm/used bs=1M count=40; touch /marks/full; exec sleep 1d`,
		framework.WithResources(0, framework.CPUAndMemory("10m", "16Mi"), framework.CPUAndMemory("500m", "96Mi"))))
	f.AwaitMark("full")
	pod = f.AwaitPodReady(pod)
	framework.ResizePod(f, pod, framework.WithResources(0, framework.CPUAndMemory("10m", "16Mi"), framework.CPUAndMemory("500m", "24Mi")))
	pod = f.AwaitPod(pod, framework.Timeout, "says what is wrong", resizing(v1.PodResizeInProgress, v1.PodReasonError))
	f.AwaitEvent(pod, "ResizeError", "below current usage")
	if has := framework.ReadContainerCgroup(f, pod, "main"); has.Memory != 96*framework.Mebibyte {
		t.Errorf("it has %+v", has)
	}
	if limit := pod.Status.ContainerStatuses[0].Resources.Limits.Memory(); limit.Value() != 96*framework.Mebibyte {
		t.Errorf("its status says that its limit is %v", limit)
	}
	f.Kubectl("exec", pod.Name, "--", "rm", "/dev/shm/used")
	begin := time.Now()
	f.AwaitPod(pod, framework.Timeout, "has less after it uses less", framework.PodResized(0))
	t.Logf("resized %.1f s after the memory was free", time.Since(begin).Seconds())
	if has := framework.ReadContainerCgroup(f, pod, "main"); has.Memory != 24*framework.Mebibyte {
		t.Errorf("it has %+v", has)
	}
	f.RequireNeverRestarted(pod)
}

// TestResizePolicyRestartsContainer checks that a resize restarts only the containers whose policy requires it for the resized resource.
func TestResizePolicyRestartsContainer(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("picky", `echo x >> /marks/main; trap "exit 0" TERM; sleep 1d & while :; do wait; done`, func(p *v1.Pod) {
		p.Spec.Containers = append(p.Spec.Containers, framework.ShellContainer("other", "echo x >> /marks/other; exec sleep 1d"))
		p.Spec.Containers[0].ResizePolicy = []v1.ContainerResizePolicy{
			{ResourceName: v1.ResourceCPU, RestartPolicy: v1.NotRequired}, {ResourceName: v1.ResourceMemory, RestartPolicy: v1.RestartContainer},
		}
	}, framework.WithResources(0, framework.CPUAndMemory("20m", "16Mi"), framework.CPUAndMemory("500m", "64Mi")), framework.WithResources(1, framework.CPUAndMemory("20m", "16Mi"), framework.CPUAndMemory("500m", "64Mi")))))
	before := f.RunningContainers(t, pod.UID)
	framework.ResizePod(f, pod, framework.WithResources(0, framework.CPUAndMemory("20m", "16Mi"), framework.CPUAndMemory("600m", "64Mi")))
	f.AwaitPod(pod, framework.Timeout, "has more CPU", framework.PodResized(0))
	if after := f.RunningContainers(t, pod.UID); after["main"] != before["main"] || f.MarkLines("main") != 1 {
		t.Errorf("it was restarted for CPU: %v, was %v", after, before)
	}
	framework.ResizePod(f, pod, func(p *v1.Pod) {
		framework.WithResources(0, framework.CPUAndMemory("20m", "16Mi"), framework.CPUAndMemory("600m", "96Mi"))(p)
		framework.WithResources(1, framework.CPUAndMemory("20m", "16Mi"), framework.CPUAndMemory("500m", "96Mi"))(p)
	})
	f.AwaitEvent(pod, "Killing", "Container main resize requires restart")
	f.AwaitPod(pod, framework.Timeout, "runs again", runsAgain(1))
	for i, name := range []string{"main", "other"} {
		f.AwaitPod(pod, framework.Timeout, "has more memory", framework.PodResized(i))
		if has := framework.ReadContainerCgroup(f, pod, name); has.Memory != 96*framework.Mebibyte {
			t.Errorf("container %s has %+v", name, has)
		}
	}
	after := f.RunningContainers(t, pod.UID)
	if len(after) != 2 || after["main"] == before["main"] || after["other"] != before["other"] || f.MarkLines("main") != 2 || f.MarkLines("other") != 1 {
		t.Errorf("containers %v, were %v; main started %d times, other %d times", after, before, f.MarkLines("main"), f.MarkLines("other"))
	}
}

// TestDeferredResizeIsReportedAndRevertible requests resources that would fit only on an otherwise empty node.
func TestDeferredResizeIsReportedAndRevertible(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	f.AwaitPodReady(f.CreatePod(f.NewPod("neighbour", `exec sleep 1d`, framework.WithResources(0, framework.CPUAndMemory("50m", "16Mi"), nil))))
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("greedy", `exec sleep 1d`, framework.WithResources(0, framework.CPUAndMemory("20m", "16Mi"), nil))))
	node, err := f.Client().CoreV1().Nodes().Get(t.Context(), f.NodeName, metav1.GetOptions{})
	framework.Must(t, err)
	framework.ResizePod(f, pod, framework.WithResources(0, v1.ResourceList{v1.ResourceCPU: *node.Status.Allocatable.Cpu(), v1.ResourceMemory: resource.MustParse("16Mi")}, nil))
	pod = f.AwaitPod(pod, framework.Timeout, "cannot have it", resizing(v1.PodResizePending, v1.PodReasonDeferred))
	f.AwaitEvent(pod, "ResizeDeferred", "Node didn't have enough resource: cpu, requested: ")
	if got := pod.Status.ContainerStatuses[0].AllocatedResources.Cpu(); got.MilliValue() != 20 {
		t.Errorf("it is allocated %v", got)
	}
	framework.ResizePod(f, pod, framework.WithResources(0, framework.CPUAndMemory("30m", "16Mi"), nil))
	f.AwaitPod(pod, framework.Timeout, "has what it asks for now", framework.PodResized(0))
	f.RequireNeverRestarted(pod)
}
