// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"maps"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/lifecycle/settings"
	"github.com/tombolo-dev/tombolo/test/fakecri"
)

func TestUnfinishedPods(t *testing.T) {
	inWorld(t, func(w *world) {
		w.cri.Behave(fakecri.Selector{UID: "completed"}, fakecri.Behaviour{Exits: true, ExitAfter: time.Second})
		w.cri.Behave(fakecri.Selector{UID: "terminating"}, fakecri.Behaviour{OnTERM: fakecri.TERM{Ignore: true}})
		w.api.create(testPod("running"))
		w.api.create(testPod("terminating"))
		w.api.create(testPod("completed", func(p *v1.Pod) { p.Spec.RestartPolicy = v1.RestartPolicyNever }))
		w.api.create(testPod("rejected", func(p *v1.Pod) { p.Spec.ResourceClaims = []v1.PodResourceClaim{{Name: "device"}} }))
		w.eventually("running", 10*time.Second, w.running("terminating"))
		w.api.delete("terminating", 600)
		w.eventually("completed", 10*time.Second, func() bool { return w.api.get("completed").Status.Phase == v1.PodSucceeded })

		pods, synced := w.engine.UnfinishedPods()
		got := map[types.UID]v1.PodPhase{}
		for _, pod := range pods {
			got[pod.UID] = pod.Status.Phase
		}
		if want := (map[types.UID]v1.PodPhase{"running": v1.PodRunning, "terminating": v1.PodRunning}); !synced || !maps.Equal(got, want) {
			t.Errorf("UnfinishedPods = %v, %t, want %v", got, synced, want)
		}

		idle, err := New(Options{
			Runtime: w.cri.Client(), Batches: batch.Unbatched(w.cri.Client()),
			Source: w.api.source(), Host: w.host, Machine: w.machine, Objects: w.objects, Sink: w.api,
			Recorder: w.recorder, Identity: testIdentity, Settings: settings.Pods{MaxPods: w.maxPods},
			Node: noNode, Clock: w.engine.opts.Clock, Logger: w.engine.opts.Logger,
		})
		if err != nil {
			t.Fatal(err)
		}
		if pods, synced := idle.UnfinishedPods(); synced || pods != nil {
			t.Errorf("UnfinishedPods before the first list = %v, %t", pods, synced)
		}
	})
}
