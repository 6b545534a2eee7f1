// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestTrafficResumesAfterRestarts restarts the gateway, the nodes and a Deployment's pods, and finally stops a node.
func TestTrafficResumesAfterRestarts(t *testing.T) {
	testbed.Long(t)
	m := testnet.StartMesh(t, testnet.StartCluster(t, testbed.Options{}))
	m.RestartNodes(m.GatewayFlag())
	m.StartGateway()
	m.Step("restarts", testRestarts)
	m.Step("rolling update", testRollingUpdate)
	m.Step("stopped node", testStoppedNodeResetsConnections)
}

// testStoppedNodeResetsConnections starts no successor, so only the node's exit can cause the reset.
func testStoppedNodeResetsConnections(m *testnet.Mesh) {
	f := testnet.CreateIsolatedHost(m.T, m.Fixture, "tls", func(node *framework.Node) { node.Bare = true })
	testnet.RunNode(f)
	framework.Must(m.T, f.AwaitNodeReady(m.Context()))
	client := f.AwaitPodReady(f.CreatePod(testnet.BackendPod(f, "tls-client")))
	testnet.AwaitProbe(f, client, "name tcp single:80 1", "remote-0")
	echoes := testnet.HoldConnection(f, client)
	framework.Must(m.T, f.NodeProcess.Stop(m.Context()))
	testnet.AwaitConnectionReset(f, echoes, endLimit)
}

func testRestarts(m *testnet.Mesh) {
	m.AwaitPath(m.Remote, m.NATPod)
	parties := []testnet.Peer{m.Remote, m.NATPod, m.NATNeighbor, m.SSHPod}
	var held []framework.PodSnapshot
	for _, p := range parties {
		held = append(held, m.FixtureOn(p.Node).SnapshotPod(p.Pod))
	}
	for _, signal := range []unix.Signal{unix.SIGTERM, unix.SIGKILL} {
		for _, tc := range []struct {
			name    string
			process **testbed.Process
			start   func(*testnet.Mesh)
		}{
			{"gateway", m.Gateway, (*testnet.Mesh).StartGateway},
			{"node nat", &m.NATNode.NodeProcess, func(m *testnet.Mesh) { m.NATNode.RestartNodeProcess(m.T) }},
			{"node ssh", &m.SSHNode.NodeProcess, func(m *testnet.Mesh) { m.SSHNode.RestartNodeProcess(m.T) }},
		} {
			m.Step(tc.name+" "+unix.SignalName(signal), func(m *testnet.Mesh) {
				begin := time.Now()
				if signal == unix.SIGTERM {
					framework.Must(m.T, (*tc.process).Stop(m.Context()))
				} else {
					framework.Must(m.T, (*tc.process).Kill())
				}
				tc.start(m)
				for _, path := range [][2]testnet.Peer{{m.Remote, m.NATPod}, {m.Remote, m.SSHPod}, {m.NATPod, m.SSHPod}, {m.SSHPod, m.NATPod}} {
					m.AwaitSource(path[0], m.Frontend(path[1].Name), path[1])
				}
				took := time.Since(begin)
				if m.Logf("all paths worked %.1f s after the signal", took.Seconds()); took > testnet.ResumeLimit {
					m.Errorf("traffic did not resume within %v", testnet.ResumeLimit)
				}
			})
		}
	}
	for i, p := range parties {
		m.FixtureOn(p.Node).RequireUnchanged(held[i])
	}
}

func testRollingUpdate(m *testnet.Mesh) {
	const name = "rolling"
	frontend := testnet.Address(testnet.CreateService(m.Fixture, name, name), testnet.ServicePort)
	_, err := m.Client().AppsV1().Deployments(m.Namespace).Create(m.Context(), m.RollingDeployment(name), metav1.CreateOptions{})
	framework.Must(m.T, err)
	replicas := m.AwaitReplicas(name)
	var clients []*v1.Pod
	for _, p := range []testnet.Peer{m.Remote, m.NATPod, m.SSHPod} {
		m.AwaitResponse(p, "name tcp "+frontend+" 60", strings.Join(replicas, " "))
		client := "steady-" + p.Node.NodeName
		clients = append(clients, m.CreatePod(m.FixtureOn(p.Node).NewPod(client, "exec "+testnet.Netprobe+" steady "+frontend+" >>/marks/"+client)))
	}
	// awaitServed returns a client's responses once they include each replica.
	awaitServed := func(client *v1.Pod) (responses []string) {
		poll.Eventually(m.T, framework.Timeout, "a response from each replica to "+client.Name, func() error {
			log, err := os.ReadFile(m.MarkPath(client.Name))
			responses = slices.Collect(strings.Lines(string(log)))
			if err == nil && slices.ContainsFunc(replicas, func(pod string) bool { return !slices.Contains(responses, pod+"\n") }) {
				err = poll.ErrNotYet
			}
			return err
		})
		return responses
	}
	for _, client := range clients {
		awaitServed(client)
	}

	m.Kubectl("rollout", "restart", "deployment", name)
	old := replicas
	if replicas = m.AwaitReplicas(name); slices.ContainsFunc(replicas, func(pod string) bool { return slices.Contains(old, pod) }) {
		m.Fatalf("the pods were %v and are %v", old, replicas)
	}
	for _, client := range clients {
		m.AwaitMarkLines(client.Name, m.MarkLines(client.Name)+10) // a request that hangs must end first
		responses := awaitServed(client)
		m.Logf("%s made %d requests", client.Name, len(responses))
		if lost := slices.DeleteFunc(responses, func(line string) bool { return strings.HasPrefix(line, name) }); len(lost) > 0 {
			m.Errorf("%s lost %d requests:\n%s", client.Name, len(lost), strings.Join(lost, ""))
		}
		m.DeletePod(client)
	}
	m.Kubectl("delete", "deployment", name)
}
