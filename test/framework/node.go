// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// ReadyTimeout is for a node to become Ready from nothing, on a machine that is busy with tests.
const ReadyTimeout = 90 * time.Second

// A Node is a node with its host. The embedded launcher selects the link, and has the flags and the processes of both ends.
type Node struct {
	nodes.Tombolo
	Env *Environment

	// DualStack, Bare and Isolated are the options of [testbed.HostOptions].
	DualStack, Bare, Isolated bool
	// OwnNodeIP gives tombolo node an address that it shares with no other node, as its pod would have.
	OwnNodeIP bool
	// Bootstrap lets the node request its identity, as the ServiceAccount in AccountNamespace. If Unapproved is set, its CSRs are not
	// approved automatically. Such a node serves its metrics at MetricsAddress.
	Bootstrap, Unapproved            bool
	AccountNamespace, ServiceAccount string
	MetricsAddress                   string

	// CRIConnection and Runtime reach the host's containerd without Tombolo.
	CRIConnection *grpc.ClientConn
	Runtime       runtimeapi.RuntimeServiceClient
}

// NewNode returns a node that has not been started, with a name from UniqueName.
func (e *Environment) NewNode(t *testing.T) *Node { return e.NewNamedNode(UniqueName(t)) }

// NewNamedNode is NewNode with a given name. In the shared cluster, the name must derive from UniqueName.
func (e *Environment) NewNamedNode(name string) *Node {
	return &Node{Env: e, Setup: &e.Setup, NodeName: name}
}

// AttachNode gives a test access to a node that something else has started, such as a kubelet or a pool's pod.
func (e *Environment) AttachNode(t *testing.T, name string, host *testbed.Host) *Node {
	t.Helper()
	node := e.NewNamedNode(name)
	node.Host = host
	Must(t, node.ConnectCRI())
	t.Cleanup(func() { Must(t, node.CloseCRI()) })
	return node
}

// NewEndpoint returns a stand-in for the load balancer of a pool. It has the pool's name and a free port, but no host.
func (e *Environment) NewEndpoint(t *testing.T, pool string) *Node {
	t.Helper()
	port, err := e.Cluster.FreePort()
	Must(t, err)
	endpoint := e.NewNamedNode(pool)
	endpoint.ListenPort = port
	return endpoint
}

// NewJoiningHost returns a host that has not been started, and that will join through an endpoint.
func (e *Environment) NewJoiningHost(name string, port int) *Node {
	node := e.NewNamedNode(name)
	node.Reverse = true
	node.Joins = true
	node.ListenPort = port
	return node
}

// SecondNode returns another node for the same host, which has not been started.
func (n *Node) SecondNode(t *testing.T) *Node {
	second := n.Env.NewNode(t)
	second.Host = n.Host
	return second
}

// StartNode starts a node for one test, whose host is removed after it.
func (e *Environment) StartNode(t *testing.T, hostArgs ...string) *Node {
	t.Helper()
	node := e.NewNode(t)
	node.HostArgs = hostArgs
	node.Start(t)
	return node
}

// Start starts a node for one test.
func (n *Node) Start(t *testing.T) {
	t.Helper()
	n.RemoveAfter(t)
	Must(t, n.start(t.Context()))
}

// RemoveAfter kills tombolo node and removes its host after the test. Another host may get the address next, to which the node would
// connect.
func (n *Node) RemoveAfter(t *testing.T) {
	t.Helper()
	t.Cleanup(func() {
		if n.NodeProcess != nil {
			Must(t, n.NodeProcess.Kill())
		}
		if err := n.CloseCRI(); err != nil {
			t.Error(err)
		}
		if n.Host != nil {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), testbed.StopTimeout)
			defer cancel()
			Must(t, n.Host.Remove(ctx))
		}
	})
}

// start creates the host, starts both ends and waits until the node is Ready.
func (n *Node) start(ctx context.Context) error {
	if err := n.CreateHost(ctx); err != nil {
		return err
	}
	if err := n.StartNodeProcess(); err != nil {
		return err
	}
	if n.Joins {
		if err := RunJoinCommand(ctx, n); err != nil {
			return err
		}
		if err := n.StartHostProcess(); err != nil {
			return err
		}
	}
	return n.AwaitNodeReady(ctx)
}

// CreateHost starts the machine with tombolo host or an SSH server, and prepares tombolo node without starting it.
func (n *Node) CreateHost(ctx context.Context) error {
	var err error
	options := testbed.HostOptions{BehindNAT: n.Reverse, DualStack: n.DualStack, Bare: n.Bare, Isolated: n.Isolated}
	if n.Host, err = n.Env.Cluster.AddHost(ctx, n.NodeName, options); err != nil {
		return err
	}
	if err := n.ConnectCRI(); err != nil {
		return err
	}
	if n.SSHUser != "" {
		if n.SSH, err = n.Host.StartSSH(ctx); err != nil {
			return err
		}
	}
	if err := n.PrepareNode(ctx); err != nil {
		return err
	}
	if !n.InProcess && n.SSHUser == "" {
		return n.StartHostProcess()
	}
	return nil
}

// ConnectCRI prepares the test's access to the host: the directory for marks and a CRI client.
func (n *Node) ConnectCRI() (err error) {
	if err := os.MkdirAll(n.MarksRoot(), 0o755); err != nil {
		return err
	}
	n.CRIConnection, err = grpc.NewClient("unix://"+n.Host.ContainerdSocket(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	n.Runtime = runtimeapi.NewRuntimeServiceClient(n.CRIConnection)
	return nil
}

// PrepareNode creates certificates and assembles the command line of tombolo node.
func (n *Node) PrepareNode(ctx context.Context) (err error) {
	if n.OwnNodeIP {
		if err := n.addNodeIP(ctx); err != nil {
			return err
		}
	}
	if n.Bootstrap {
		if n.Identity, err = bootstrapFlags(ctx, n); err != nil {
			return err
		}
	}
	return n.Tombolo.PrepareNode(ctx)
}

// addNodeIP adds an address to the testbed's bridge. The machines' network has four /24s, and the hosts use only the first.
func (n *Node) addNodeIP(ctx context.Context) error {
	c, address := n.Env.Cluster, n.Host.Address().As4()
	address[2]++
	n.NodeIP = netip.AddrFrom4(address)
	const script = `set -- "$1" $(ip -brief address show to "$2"); ip address replace "$1" dev "$2"`
	if out, err := c.Command(ctx, "sh", "-ec", script, "sh", n.NodeIP.String(), c.Address().String()).CombinedOutput(); err != nil {
		return fmt.Errorf("adding the address of node %s: %w: %s", n.NodeName, err, out)
	}
	return nil
}

// MarksRoot is a directory that the host and the test share, for files that pods write.
func (n *Node) MarksRoot() string { return filepath.Join(n.Host.Dir(), "marks") }

// CloseCRI closes the connection that ConnectCRI has opened.
func (n *Node) CloseCRI() error {
	if n.CRIConnection == nil {
		return nil
	}
	return n.CRIConnection.Close()
}

// AwaitNodeReady waits until the node is Ready.
func (n *Node) AwaitNodeReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, ReadyTimeout)
	defer cancel()
	for {
		condition, err := n.ReadyCondition(ctx)
		if err == nil && condition.Status == v1.ConditionTrue {
			return nil
		}
		select {
		case <-n.NodeProcess.Done():
			return fmt.Errorf("tombolo node ended: %w; log %s:\n%s", n.NodeProcess.Err(), n.NodeProcess.LogFile(), n.NodeProcess.LogTail(10))
		case <-ctx.Done():
			return fmt.Errorf("node %s is not Ready: %w, condition %+v; log %s:\n%s", n.NodeName, err, condition, n.NodeProcess.LogFile(), n.NodeProcess.LogTail(10))
		case <-time.After(PollInterval):
		}
	}
}

// ReadyCondition is the node's condition Ready as the API has it.
func (n *Node) ReadyCondition(ctx context.Context) (v1.NodeCondition, error) {
	node, err := n.Env.Cluster.Client().CoreV1().Nodes().Get(ctx, n.NodeName, metav1.GetOptions{})
	if err != nil {
		return v1.NodeCondition{}, err
	}
	for _, c := range node.Status.Conditions {
		if c.Type == v1.NodeReady {
			return c, nil
		}
	}
	return v1.NodeCondition{}, errors.New("the node has no condition Ready")
}

// KillNodeProcess kills tombolo node with SIGKILL.
func (n *Node) KillNodeProcess(t *testing.T) {
	t.Helper()
	Must(t, n.NodeProcess.Kill())
}

// RestartNodeProcess starts tombolo node after it was killed.
func (n *Node) RestartNodeProcess(t *testing.T) {
	t.Helper()
	Must(t, n.StartNodeProcess())
}

// FutureMarksRoot is MarksRoot for a host that has not been created yet.
func (n *Node) FutureMarksRoot() string {
	return filepath.Join(n.Env.Cluster.StateDir(), "hosts", n.NodeName, "marks")
}
