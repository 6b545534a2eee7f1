// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import (
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
)

func TestDeletionStopsSidecarsLastInReverse(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("convoy", framework.MarkingScript("main", "true", "sleep 1"), framework.WithGracePeriod(120),
		framework.WithSidecar("one", framework.MarkingScript("one", "true", "sleep 1")), framework.WithSidecar("two", framework.MarkingScript("two", "true", "sleep 1")))))
	f.AwaitMark("main-ready")
	d := f.WatchDeletion(pod, framework.Timeout)
	f.RequireStopped(d)
	framework.RequireOrder(f, "main-term", "main-end", "two-term", "two-end", "one-term", "one-end")
	if took := d.Gone.Sub(d.Began); took > time.Minute { // half the grace period, so the node did not wait it out
		t.Errorf("the deletion took %v", took)
	}
	f.AwaitPodCollected(pod)
}

func TestSidecarIsStoppedWhenNextSidecarNeverStarted(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := f.CreatePod(f.NewPod("stuck", `touch /marks/main`, framework.WithGracePeriod(120), framework.WithSidecar("one", framework.MarkingScript("one", "true", "true"), framework.WithStartupProbe("false")),
		framework.WithSidecar("two", `touch /marks/two`)))
	f.AwaitMark("one-ready")
	d := f.WatchDeletion(pod, framework.Timeout)
	f.RequireStopped(d)
	framework.RequireOrder(f, "one-term", "one-end")
	if took := d.Gone.Sub(d.Began); took > time.Minute { // half the grace period, so the node did not wait it out
		t.Errorf("the deletion took %v", took)
	}
	for _, name := range []string{"two", "main"} {
		if !f.MarkTime(name).IsZero() {
			t.Errorf("%s was started", name)
		}
	}
	f.AwaitPodCollected(pod)
}
