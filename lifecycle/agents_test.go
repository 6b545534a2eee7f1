// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"sync/atomic"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/network/node/agents"
)

func TestNetworkAgentStaysPendingUnlessItAlreadyRuns(t *testing.T) {
	agent := func(p *v1.Pod) {
		p.OwnerReferences = []metav1.OwnerReference{{Kind: "DaemonSet", Name: "kube-proxy", Controller: new(true)}}
		p.Labels, p.Spec.HostNetwork = map[string]string{"k8s-app": "kube-proxy"}, true
	}
	inWorld(t, func(w *world) {
		w.api.create(testPod("old", agent))
		w.eventually("the old pod runs", 10*time.Second, w.running("old"))
		var known atomic.Bool
		w.admit = agents.Handler(func() (bool, bool) { return known.Load(), known.Load() })
		w.node = func() *v1.Node { return &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: "n"}} }
		w.restart()
		w.api.create(testPod("new", agent))
		w.api.create(testPod("deleted", agent))
		time.Sleep(time.Minute)
		if got := w.api.get("new").Status; got.Reason != "" || len(w.cri.Containers("new")) > 0 {
			t.Errorf("before the pod network is known, the pod has containers or the status %+v", got)
		}
		w.api.delete("deleted", 30)
		w.eventually("the deleted pod is gone", 10*time.Second, w.gone("deleted"))
		known.Store(true)
		time.Sleep(time.Minute)
		if got := w.api.get("new").Status; got.Phase != v1.PodPending || got.Reason != agents.Reason || len(w.cri.Containers("new")) > 0 {
			t.Errorf("the pod has containers or the status %+v", got)
		}
		if !w.running("old")() || len(w.cri.Calls("RunPodSandbox")) != 1 {
			t.Errorf("the old pod has the status %+v, sandboxes %v", w.api.get("old").Status, w.cri.Calls("RunPodSandbox"))
		}
		w.api.edit("new", func(p *v1.Pod) { p.Annotations = map[string]string{agents.AnnotationRun: "true"} })
		w.api.publish(PodUpdated, w.api.get("new"))
		w.eventually("the pod with the override runs", 10*time.Second, w.running("new"))
	})
}
