// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pool

import (
	"testing"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestREADMEInstall runs the README's helm install and kubectl tombolo add on a cluster with one worker and no load balancer. It is not
// long, because CI must test what users install. TestREADMEOnKubeadm covers the corner cases.
func TestREADMEInstall(t *testing.T) {
	t.Parallel()
	worker := testnet.StartCluster(t, testbed.Options{})
	worker.ImportImage(t, framework.TomboloImage)
	framework.DiagnoseREADMEInstall(t, worker.Env)
	_, err := chart.Helm(t.Context(), framework.READMEInstall(t, worker.Env)...)
	framework.Must(t, err)

	t.Log("The machine joins.")
	machine := testpool.StartSSHMachine(t, worker.Env, "edge-0")
	_, err = machine.Add()
	framework.Must(t, err)
	host := &framework.Fixture{T: t, Node: machine.Node, Namespace: worker.Namespace, MarkDir: worker.MarkDir}
	onHost := host.SnapshotPod(host.CreatePod(testnet.BackendPod(host, "on-host", testnet.InGroups("on-host"))))
	onWorker := worker.AwaitPodReady(worker.CreatePod(testnet.BackendPod(worker, "on-worker")))
	testnet.CreateService(worker, "on-host", "on-host")

	t.Log("Pods reach Services in both directions.")
	awaitBothDirections := func() {
		testnet.AwaitProbe(host, onHost.Pod, "name tcp single:80 1", "remote-0")
		testnet.AwaitProbe(worker, onWorker, "name tcp on-host:80 1", onHost.Pod.Name)
	}
	awaitBothDirections()

	t.Log("The pod outlasts a dropped link, and the traffic resumes.")
	framework.Must(t, host.Host.Disconnect(t.Context()))
	framework.AwaitLinkDown(t, host.Node)
	framework.Must(t, host.Host.Reconnect(t.Context()))
	host.Kubectl("wait", "--for=condition=Ready", "node/"+host.NodeName, "--timeout", framework.Timeout.String())
	awaitBothDirections()
	host.RequireUnchanged(onHost)
}
