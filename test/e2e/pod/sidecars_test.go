// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"fmt"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// createJob creates a Job with the pod as its template, and returns the pod that the controller created.
func createJob(f *framework.Fixture, pod *v1.Pod) *v1.Pod {
	f.Helper()
	_, err := f.Client().BatchV1().Jobs(f.Namespace).Create(f.Context(), &batchv1.Job{
		Name: pod.Name,
		Spec: batchv1.JobSpec{BackoffLimit: new(int32(0)), Template: v1.PodTemplateSpec{Spec: pod.Spec}},
	}, metav1.CreateOptions{})
	framework.Must(f.T, err)
	var made *v1.Pod
	poll.Eventually(f.T, framework.Timeout, "the pod of job "+pod.Name, func() error {
		list, err := f.Client().CoreV1().Pods(f.Namespace).List(f.Context(), metav1.ListOptions{LabelSelector: "job-name=" + pod.Name})
		if err != nil || len(list.Items) == 0 {
			return fmt.Errorf("none, %w", err)
		}
		made = &list.Items[0]
		return nil
	})
	return made
}

// TestJobSidecarsStartFirstAndStopLast checks that each sidecar starts after the previous one has started, and that they stop in reverse
// order.
func TestJobSidecarsStartFirstAndStopLast(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := createJob(f, f.NewPod("batch", `touch /marks/main-up; sleep 2; touch /marks/main-end`, framework.WithRestartPolicy(v1.RestartPolicyNever), framework.WithGracePeriod(30),
		framework.WithSidecar("one", framework.MarkingScript("one", "sleep 2", "true"), framework.WithStartupProbe("test -e /marks/one-ready")),
		framework.WithInitContainer("between", `touch /marks/between; sleep 1; touch /marks/between-end`),
		framework.WithSidecar("two", framework.MarkingScript("two", "true", "sleep 1"), framework.WithStartupProbe("test -e /marks/two-ready"))))
	pod = f.AwaitPhase(pod, v1.PodSucceeded)
	f.Kubectl("wait", "--for=condition=Complete", "job/batch", "--timeout=90s")
	framework.RequireOrder(f, "one-up", "one-ready", "between", "between-end", "two-up", "main-up", "main-end", "two-term", "two-end", "one-term", "one-end")
	t.Logf("two was told to stop %v after main had ended, one %v after two had", f.MarkTime("two-term").Sub(f.MarkTime("main-end")), f.MarkTime("one-term").Sub(f.MarkTime("two-end")))
	if n := len(pod.Status.InitContainerStatuses); n != 3 {
		t.Errorf("the pod has %d init container statuses, want 3", n)
	}
	for _, c := range pod.Status.InitContainerStatuses {
		if c.State.Terminated == nil || c.State.Terminated.ExitCode != 0 || c.RestartCount != 0 {
			t.Errorf("container %s: %+v", c.Name, c)
		}
	}
}

// TestExitedSidecarIsRestarted checks that the sidecar's status returns from terminated to running, and that the main container is
// unaffected.
func TestExitedSidecarIsRestarted(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	// Each run lasts until the API has shown it: only the newest status is written.
	pod := createJob(f, f.NewPod("restless", `until [ -e /marks/seen-3 ]; do sleep 0.2; done; sleep 2; touch /marks/main-end`, framework.WithRestartPolicy(v1.RestartPolicyNever),
		framework.WithSidecar("side", `echo x >> /marks/starts; until [ -e /marks/seen-$(wc -l < /marks/starts) ]; do sleep 0.2; done; sleep 1`)))
	w, err := f.Client().CoreV1().Pods(f.Namespace).Watch(t.Context(), metav1.ListOptions{
		FieldSelector: "metadata.name=" + pod.Name, TimeoutSeconds: new(int64(framework.Timeout.Seconds())),
	})
	framework.Must(t, err)
	defer w.Stop()
	var states []string
	var restarts int32
	for ev := range w.ResultChan() {
		got, ok := ev.Object.(*v1.Pod)
		if !ok || ev.Type == watch.Deleted {
			break
		}
		pod = got
		for _, c := range got.Status.InitContainerStatuses {
			if c.RestartCount < restarts {
				t.Errorf("the restart count fell from %d to %d", restarts, c.RestartCount)
			}
			restarts = c.RestartCount
			state := "waiting"
			switch {
			case c.State.Running != nil:
				state = "running"
				f.PutMark(fmt.Sprintf("seen-%d", restarts+1))
			case c.State.Terminated != nil:
				state = "terminated"
			}
			if len(states) == 0 || states[len(states)-1] != state {
				states = append(states, state)
			}
		}
		if got.Status.Phase == v1.PodSucceeded || got.Status.Phase == v1.PodFailed {
			break
		}
	}
	if pod.Status.Phase != v1.PodSucceeded {
		t.Errorf("phase %s", pod.Status.Phase)
	}
	// It restarts immediately after the first exit, and ten seconds after the second.
	if starts := f.MarkLines("starts"); starts != 3 || int(restarts) != starts-1 {
		t.Errorf("%d starts, %d restarts are told", starts, restarts)
	}
	// A restart without backoff may be reported together with the preceding exit.
	if got := strings.Join(states, " "); strings.Count(got, "running") < 2 {
		t.Errorf("states of the sidecar: %s", got)
	}
	if n := pod.Status.ContainerStatuses[0].RestartCount; n != 0 || f.MarkTime("main-end").IsZero() {
		t.Errorf("main: %+v", pod.Status.ContainerStatuses[0])
	}
}
