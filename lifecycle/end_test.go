// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/fakecri"
)

func TestVolumeCleanupFailureIsReported(t *testing.T) {
	inWorld(t, func(w *world) {
		w.run(testPod("a"))
		w.host.setRemoveErr(errors.New("operation not permitted"))
		w.api.delete("a", 1)
		w.eventually("the event", 10*time.Second, w.recorded("FailedUnmount Pod termination is blocked until its volumes can be removed from the host: "))
		w.host.setRemoveErr(nil)
		w.eventually("gone", 2*time.Minute, w.gone("a"))
	})
}

// succeeds creates pod a, lets it complete, and returns when its worker has finished.
func (w *world) succeeds() {
	w.t.Helper()
	w.run(testPod("a", func(p *v1.Pod) { p.Spec.RestartPolicy = v1.RestartPolicyNever }))
	c, _ := w.cri.Newest("a", "main")
	w.cri.Exit(c.ID, 0)
	w.eventually("ended", 10*time.Second, w.ended(v1.PodSucceeded))
	time.Sleep(10 * time.Second)
}

func TestContainerStartedAfterPodTerminationIsStopped(t *testing.T) {
	inWorld(t, func(w *world) {
		w.succeeds()
		w.cri.Seed(fakecri.Pod{UID: "a", Name: "a", Containers: []string{"main"}})
		w.eventually("stopped", 10*time.Second, func() bool {
			return len(w.cri.Running("a")) == 0 && !slices.ContainsFunc(w.cri.Sandboxes("a"), func(s fakecri.Sandbox) bool { return s.Ready })
		})
		if got := w.api.get("a").Status.Phase; got != v1.PodSucceeded {
			t.Errorf("the pod is %s now", got)
		}
	})
}

func TestFailedStopAfterPodTerminationIsRetriedPeriodically(t *testing.T) {
	inWorld(t, func(w *world) {
		w.succeeds()
		before := len(w.cri.Calls("StopPodSandbox"))
		w.cri.Inject(fakecri.Fault{Method: "StopPodSandbox", Err: errdefs.ErrUnknown})
		w.cri.Seed(fakecri.Pod{UID: "a", Name: "a"})
		time.Sleep(10 * time.Minute)
		if n := len(w.cri.Calls("StopPodSandbox")) - before; n < 5 || n > 30 {
			t.Errorf("it was tried %d times in ten minutes", n)
		}
	})
}
