// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"context"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// TestHostIsOwnedByOneNode checks that a host rejects a second node and names its owner, without any effect on the first node. A new
// process of the first node need not wait, even if the host restarted while no node was running.
func TestHostIsOwnedByOneNode(t *testing.T) {
	t.Parallel()
	env := framework.SharedEnvironment(t)
	node, second := env.NewNode(t), env.NewNode(t)
	node.HostArgs = []string{"--node-name", node.NodeName + "," + second.NodeName}
	node.Start(t)
	f := framework.NewFixture(t, node)
	held := f.SnapshotPod(f.CreatePod(f.NewPod("moored", `trap "exit 0" TERM; echo running; sleep 1d & while :; do wait; done`)))

	second.Host = node.Host
	framework.Must(t, second.PrepareNode(t.Context()))
	framework.Must(t, second.StartNodeProcess())
	t.Cleanup(func() {
		framework.Must(t, second.NodeProcess.Kill())
		_ = env.Cluster.Client().CoreV1().Nodes().Delete(context.Background(), second.NodeName, metav1.DeleteOptions{})
	})
	framework.AwaitLog(t, second.NodeProcess, "owned by node "+node.NodeName+" of cluster ")
	const refused = "Rejected a node because another node owns this host"
	framework.AwaitLog(t, node.HostProcess, refused)
	f.RequireUnchanged(held)

	node.KillNodeProcess(t)
	framework.Must(t, node.HostProcess.Kill())
	framework.Must(t, node.StartHostProcess())
	framework.AwaitLogTimes(t, node.HostProcess, refused, 2)
	node.RestartNodeProcess(t)
	framework.AwaitLogTimes(t, node.NodeProcess, "Serving the kubelet API", 2)
	if got := f.Kubectl("exec", "moored", "--", "hostname"); got != "moored\n" {
		t.Errorf("exec: %q", got)
	}
	f.RequireUnchanged(held)
	// A node that has never reached its host has no data to register with.
	if _, err := second.ReadyCondition(t.Context()); !apierrors.IsNotFound(err) {
		t.Errorf("the second node took the host over: %v", err)
	}
}
