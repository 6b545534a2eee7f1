// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

const (
	// slack is how long after its grace period a container may exit.
	slack = 2 * time.Second
	// teardown is the time allowed between the exit of the last container and the deletion of the Pod object, for the network teardown and
	// the status update. An idle machine needs much less.
	teardown = 15 * time.Second
)

// TestGracePeriodEndsInTime has the upper limits of TestGracePeriodCoversPreStopHookAndSIGTERM.
func TestGracePeriodEndsInTime(t *testing.T) {
	f := framework.OnSharedNode(t)
	d := f.WatchDeletion(framework.StartStubbornPod(f), framework.Timeout)

	began, ended := f.MarkTime("hook-began"), f.MarkTime("hook-ended")
	if hook := ended.Sub(began); began.IsZero() || ended.IsZero() || hook > framework.StubbornHook+slack {
		t.Errorf("the hook ran from %v to %v", began, ended)
	}
	state := d.Last.Status.ContainerStatuses[0].State.Terminated
	if state == nil {
		t.Fatalf("the container ended as %+v", d.Last.Status.ContainerStatuses[0].State)
	}
	if took := state.FinishedAt.Sub(d.Began); took > framework.StubbornGrace+slack {
		t.Errorf("the container was killed after %v, want %v (+%v)", took, framework.StubbornGrace, slack)
	}
	if took := d.Gone.Sub(state.FinishedAt.Time); took > teardown {
		t.Errorf("the object was there for %v after the container had ended", took)
	}
}

// TestDeletionDuringInitIsGraceful uses an init container that cleans up on SIGTERM.
func TestDeletionDuringInitIsGraceful(t *testing.T) {
	f := framework.OnSharedNode(t)
	pod := f.CreatePod(f.NewPod("early", `touch /marks/main`, framework.WithGracePeriod(15),
		framework.WithInitContainer("prepare", `trap "sleep 3; touch /marks/cleaned; exit 0" TERM; touch /marks/up; sleep 1d & while :; do wait; done`)))
	f.AwaitMark("up")
	d := f.WatchDeletion(pod, framework.Timeout)
	f.RequireStopped(d)
	if f.MarkTime("cleaned").IsZero() {
		t.Error("the init container was not allowed to end by itself")
	}
	if took := d.Gone.Sub(d.Began); took < 3*time.Second || took > 3*time.Second+slack+teardown {
		t.Errorf("the deletion took %v", took)
	}
	if !f.MarkTime("main").IsZero() {
		t.Error("the main container was started by the end of an init container that was told to stop")
	}
	f.AwaitPodCollected(pod)
}

func TestSecondDeletionShortensGracePeriod(t *testing.T) {
	f := framework.OnSharedNode(t)
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("patience", `trap "" TERM; touch /marks/up; sleep 1d & while :; do wait; done`, framework.WithGracePeriod(300))))
	f.AwaitMark("up")
	f.DeletePod(pod)
	f.AwaitPod(pod, framework.Timeout, "is being deleted", func(p *v1.Pod) error {
		if p.DeletionTimestamp == nil {
			return poll.ErrNotYet
		}
		return nil
	})
	time.Sleep(2 * time.Second) // into the grace period
	three := int64(3)
	framework.Must(t, f.Client().CoreV1().Pods(f.Namespace).Delete(t.Context(), pod.Name, metav1.DeleteOptions{GracePeriodSeconds: &three}))
	begin := time.Now()
	f.AwaitPodGone(pod, framework.Timeout)
	if took := time.Since(begin); took > 3*time.Second+slack+teardown {
		t.Errorf("the pod was gone %v after the grace period was shortened to 3 s", took)
	}
}
