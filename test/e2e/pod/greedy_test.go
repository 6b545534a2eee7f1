// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/bench/results"
	"github.com/tombolo-dev/tombolo/test/framework"
)

// greedyPeakMiB is half of a node pod's default memory limit.
const greedyPeakMiB = 256

// TestGreedyPodsFailAlone has its own node, whose peak memory it measures.
func TestGreedyPodsFailAlone(t *testing.T) {
	t.Parallel()
	f := framework.NewFixture(t, framework.SharedEnvironment(t).StartNode(t))
	before := f.AwaitPodReady(f.CreatePod(f.NewPod("before", "exec sleep 1d")))
	large := &v1.ConfigMap{Name: "large", Data: map[string]string{"k": strings.Repeat("x", 1e6)}}
	_, err := f.Client().CoreV1().ConfigMaps(f.Namespace).Create(t.Context(), large, metav1.CreateOptions{})
	framework.Must(t, err)

	variables := f.CreatePod(f.NewPod("variables", "exec sleep 1d", func(p *v1.Pod) {
		from := &v1.EnvVarSource{ConfigMapKeyRef: &v1.ConfigMapKeySelector{Name: "large", Key: "k"}}
		for i := range 1000 {
			p.Spec.Containers[0].Env = append(p.Spec.Containers[0].Env, v1.EnvVar{Name: fmt.Sprint("V", i), ValueFrom: from})
		}
	}))
	containers := f.CreatePod(f.NewPod("containers", "exec sleep 1d", func(p *v1.Pod) {
		for i := range 600 {
			p.Spec.Containers = append(p.Spec.Containers, framework.ShellContainer(fmt.Sprint("c", i), "exec sleep 1d"))
		}
	}))
	f.AwaitPod(variables, framework.Timeout, "the container waits with the reason", func(p *v1.Pod) error {
		const want = "env[6] (V6): the container's environment, command, arguments and mounts exceed 6 MiB: read large values from a volume"
		for _, c := range p.Status.ContainerStatuses {
			if waiting := c.State.Waiting; waiting != nil && waiting.Reason == "CreateContainerConfigError" && waiting.Message == want {
				return nil
			}
		}
		return fmt.Errorf("the statuses are %+v", p.Status.ContainerStatuses)
	})
	if got := f.AwaitPhase(containers, v1.PodFailed).Status; got.Reason != "PodTooLarge" || !strings.Contains(got.Message, "its containers") {
		t.Errorf("status %s: %s", got.Reason, got.Message)
	}

	f.AwaitPodReady(f.CreatePod(f.NewPod("after", "exec sleep 1d")))
	f.RequireNeverRestarted(before)
	for _, pod := range []*v1.Pod{variables, containers} {
		f.DeletePod(pod)
		f.AwaitPodGone(pod, framework.Timeout)
	}
	peak, err := results.PeakRSS(f.NodeProcess.PID())
	framework.Must(t, err)
	t.Logf("the node process peaked at %d MiB", peak)
	if peak > greedyPeakMiB {
		t.Errorf("the node process peaked at %d MiB, want at most %d", peak, greedyPeakMiB)
	}
}

// TestLargePodWaitsForRoom has its own node, whose room it takes.
func TestLargePodWaitsForRoom(t *testing.T) {
	t.Parallel()
	f := framework.NewFixture(t, framework.SharedEnvironment(t).StartNode(t))
	const arguments = 140_000 // they weigh about 14 MiB, and need no container each
	create := func(name string) *v1.Pod {
		return f.CreatePod(f.NewPod(name, "echo $# > /marks/"+name+"; exec sleep 1d", framework.WithGracePeriod(1), func(p *v1.Pod) {
			p.Spec.Containers[0].Args = make([]string, arguments)
		}))
	}
	var running []*v1.Pod
	for i := range 3 {
		running = append(running, f.AwaitPodReady(create(fmt.Sprint("running-", i))))
	}
	waiting := create("waiting")
	f.AwaitPod(waiting, framework.Timeout, "waits for room", func(p *v1.Pod) error {
		if p.Status.Phase != v1.PodPending || p.Status.Reason != "WaitingForRoom" {
			return fmt.Errorf("the pod is %s: %s", p.Status.Phase, p.Status.Message)
		}
		return nil
	})
	f.KillNodeProcess(t)
	f.RestartNodeProcess(t)
	f.DeletePod(running[0])
	f.AwaitPodReady(waiting)
	f.AwaitMarkLines("waiting", 1)
	if got, want := f.ReadMark("waiting"), f.ReadMark("running-1"); got != want {
		t.Errorf("the pod that waited has %s arguments, want %s", got, want)
	}
}
