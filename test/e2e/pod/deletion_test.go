// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// TestGracePeriodCoversPreStopHookAndSIGTERM uses a main container that ignores SIGTERM, so it is killed at the end of the grace period,
// which started with the hook. TestGracePeriodEndsInTime has the upper limits.
func TestGracePeriodCoversPreStopHookAndSIGTERM(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := framework.StartStubbornPod(f)
	d := f.WatchDeletion(pod, framework.Timeout)
	f.RequireStopped(d)

	began, ended, term := f.MarkTime("hook-began"), f.MarkTime("hook-ended"), f.MarkTime("term")
	if began.IsZero() || ended.IsZero() || term.IsZero() {
		t.Fatalf("hook %v to %v, SIGTERM %v: something did not happen", began, ended, term)
	}
	if hook := ended.Sub(began); hook < framework.StubbornHook-2*markTick {
		t.Errorf("the hook took %v", hook)
	}
	if term.Before(ended) {
		t.Errorf("SIGTERM %v before the hook had ended", ended.Sub(term))
	}
	state := d.Last.Status.ContainerStatuses[0].State.Terminated
	if state == nil || state.ExitCode != 137 {
		t.Fatalf("the container ended as %+v, want exit code 137", state)
	}
	// The API has whole seconds.
	if took := state.FinishedAt.Sub(d.Began); took < framework.StubbornGrace-2*time.Second {
		t.Errorf("the container was killed after %v, want %v", took, framework.StubbornGrace)
	}
	f.AwaitEvent(pod, "Killing", "Stopping container main")
	f.AwaitPodCollected(pod)
}

// TestNaturalExitSkipsPreStopHook checks that preStop runs only for containers that the node stops.
func TestNaturalExitSkipsPreStopHook(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := f.AwaitPhase(f.CreatePod(f.NewPod("natural", `sleep 1`, framework.WithRestartPolicy(v1.RestartPolicyNever), framework.WithPreStop(`touch /marks/hook`))), v1.PodSucceeded)
	f.DeletePod(pod)
	f.AwaitPodGone(pod, framework.Timeout)
	if !f.MarkTime("hook").IsZero() {
		t.Error("the hook ran for a container that had ended by itself")
	}
	f.AwaitPodCollected(pod)
}

// TestPodRecreatedWithSameNameAfterForceDeletion checks that the old pod's containers are stopped although its object is gone, and that the
// new pod is not mistaken for the old one.
func TestPodRecreatedWithSameNameAfterForceDeletion(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	old := f.AwaitPodReady(f.CreatePod(f.NewPod("same", `trap "sleep 1; exit 0" TERM; sleep 1d & while :; do wait; done`, framework.WithGracePeriod(20))))
	f.ForceDeletePod(old)
	f.AwaitPodGone(old, framework.Timeout)
	successor := f.AwaitPodReady(f.CreatePod(f.NewPod("same", `exec sleep 1d`)))
	f.AwaitPodCollected(old)
	f.RequireNeverRestarted(successor)
}

// TestPodRecreatedWithSameNameAfterDeletion replaces a pod as a StatefulSet does.
func TestPodRecreatedWithSameNameAfterDeletion(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	old := f.AwaitPodReady(f.CreatePod(f.NewPod("same", `trap "sleep 3; exit 0" TERM; sleep 1d & while :; do wait; done`, framework.WithGracePeriod(20))))
	f.DeletePod(old)
	f.AwaitPodGone(old, framework.Timeout)
	successor := f.AwaitPodReady(f.CreatePod(f.NewPod("same", `exec sleep 1d`)))
	f.AwaitPodCollected(old)
	f.RequireNeverRestarted(successor)
}

// markTick is the resolution of marked: file times come from the kernel's coarse clock, which advances once per timer tick.
const markTick = 10 * time.Millisecond
