// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TestHostIsOwnedByOneNode checks that a host rejects a second node and names its owner, without any effect on the first node. A new
// process of the first node need not wait, even if the host restarted while no node was running.
func TestHostIsOwnedByOneNode(t *testing.T) {
	t.Parallel()
	e := require(t)
	s := e.ownSite(t, "berth")
	k := on(t, s)
	held := k.hold(k.create(k.pod("moored", `trap "exit 0" TERM; echo running; sleep 1d & while :; do wait; done`)))

	second := e.newSite("barge")
	second.host = s.host
	must(t, second.prepareNode(t.Context()))
	must(t, second.startNode())
	t.Cleanup(func() {
		must(t, second.nodeProc.Kill())
		_ = e.cluster.Client().CoreV1().Nodes().Delete(context.Background(), second.name, metav1.DeleteOptions{})
	})
	awaitLog(t, second.nodeProc, "owned by node "+s.name+" of cluster ")
	const refused = "Rejected a node because another node owns this host"
	awaitLog(t, s.hostProc, refused)
	k.requireUnchanged(held)

	s.killNode(t)
	must(t, s.hostProc.Kill())
	must(t, s.startHost())
	awaitLogTimes(t, s.hostProc, refused, 2)
	s.restartNode(t)
	awaitLogTimes(t, s.nodeProc, "Serving the kubelet API", 2)
	if got := k.kubectl("exec", "moored", "--", "hostname"); got != "moored\n" {
		t.Errorf("exec: %q", got)
	}
	k.requireUnchanged(held)
	// A node that has never reached its host has no data to register with.
	if _, err := second.readyCondition(t.Context()); !apierrors.IsNotFound(err) {
		t.Errorf("the second node took the host over: %v", err)
	}
}
