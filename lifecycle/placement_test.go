// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
)

// A node is given a label, and the scheduler binds a pod that waited for it. The watch of the node may be behind that of the pods.
func TestNodeSelectorIsNotRejectedOnStaleNode(t *testing.T) {
	for name, tc := range map[string]struct {
		late  time.Duration
		phase v1.PodPhase
	}{
		"the label is seen a second later": {time.Second, v1.PodRunning},
		"the label is never seen":          {time.Hour, v1.PodFailed},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				labelled := time.Now().Add(5*time.Second + tc.late)
				w.node = func() *v1.Node {
					n := &v1.Node{Name: "n", Labels: map[string]string{}}
					if !time.Now().Before(labelled) {
						n.Labels["disk"] = "fast"
					}
					return n
				}
				w.restart()
				time.Sleep(time.Until(labelled) - tc.late)
				w.api.create(testPod("a", func(p *v1.Pod) { p.Spec.NodeSelector = map[string]string{"disk": "fast"} }))
				time.Sleep(10 * time.Second)
				if got := w.api.get("a").Status; got.Phase != tc.phase {
					t.Errorf("the pod is %s, reason %s: %s", got.Phase, got.Reason, got.Message)
				}
			})
		})
	}
}
