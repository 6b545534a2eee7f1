// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// withStorageLimit sets a container's ephemeral storage limit.
func withStorageLimit(container int, limit string) func(*v1.Pod) {
	return func(p *v1.Pod) {
		p.Spec.Containers[container].Resources.Limits = v1.ResourceList{v1.ResourceEphemeralStorage: resource.MustParse(limit)}
	}
}

func withSecondContainer(script string) func(*v1.Pod) {
	return func(p *v1.Pod) {
		p.Spec.Containers = append(p.Spec.Containers, framework.ShellContainer("other", script))
	}
}

// TestEphemeralStorageLimitEviction has pods that exceed each kind of limit, and one that stays below all of them.
func TestEphemeralStorageLimitEviction(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	const hog = `dd if=/dev/zero of=%s/hog bs=1M count=8 2>/dev/null; exec sleep 1d`
	frugal := f.CreatePod(f.NewPod("frugal", fmt.Sprintf(hog, "/cache"), framework.WithSizedEmptyDir("cache", "64Mi", v1.StorageMediumDefault), withStorageLimit(0, "64Mi")))
	memory := f.CreatePod(f.NewPod("memory", `dd if=/dev/zero of=/cache/hog bs=1M count=8 2>/dev/null; stat -c %s /cache/hog > /marks/memory; exec sleep 1d`,
		framework.WithSizedEmptyDir("cache", "1Mi", v1.StorageMediumMemory)))
	greedy := map[string]*v1.Pod{
		`Usage of EmptyDir volume "cache" exceeds the limit "1Mi". `:                    f.CreatePod(f.NewPod("volume", fmt.Sprintf(hog, "/cache"), framework.WithSizedEmptyDir("cache", "1Mi", v1.StorageMediumDefault))),
		`Pod ephemeral local storage usage exceeds the total limit of containers 2Mi. `: f.CreatePod(f.NewPod("layer", fmt.Sprintf(hog, "/tmp"), withStorageLimit(0, "2Mi"))),
		`Container main exceeded its local ephemeral storage limit "1Mi". `: f.CreatePod(f.NewPod("logs", `seq -w 1 300000; exec sleep 1d`,
			withSecondContainer("exec sleep 1d"), withStorageLimit(0, "1Mi"), withStorageLimit(1, "64Mi"))),
	}
	for message, pod := range greedy {
		pod = f.AwaitPhase(pod, v1.PodFailed)
		if pod.Status.Reason != "Evicted" || pod.Status.Message != message {
			t.Errorf("pod %s: reason %q, message %q, want Evicted and %q", pod.Name, pod.Status.Reason, pod.Status.Message, message)
		}
		f.AwaitEvent(pod, "Evicted", strings.TrimSpace(message))
		poll.Eventually(t, framework.Timeout, "the containers of evicted pod "+pod.Name+" are removed", func() error {
			resp, err := f.Runtime.ListContainers(t.Context(), &runtimeapi.ListContainersRequest{
				Filter: &runtimeapi.ContainerFilter{LabelSelector: map[string]string{cri.LabelPodUID: string(pod.UID)}}})
			if n := len(resp.GetContainers()); err == nil && n > 0 {
				err = fmt.Errorf("%d containers", n)
			}
			return err
		})
	}
	f.AwaitMarkText("memory", "1048576", framework.Timeout)
	for _, pod := range []*v1.Pod{frugal, memory} {
		f.AwaitPodReady(pod)
	}
	if n := len(f.EventsOf(frugal, "Evicted")) + len(f.EventsOf(memory, "Evicted")); n > 0 {
		t.Errorf("%d evictions of pods within their limits", n)
	}
	metrics := f.Kubectl("get", "--raw", "/api/v1/nodes/"+f.NodeName+"/proxy/metrics")
	for _, signal := range []string{"emptydirfs", "ephemeralpodfs", "ephemeralcontainerfs"} {
		if !strings.Contains(metrics, `kubelet_evictions{eviction_signal="`+signal+`.limit"}`) {
			t.Errorf("the metrics do not count evictions for %s", signal)
		}
	}
}
