// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testnet

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// RequireConnectionSemantics checks that data, half-closes, resets and refusals cross every hop.
func (m *Mesh) RequireConnectionSemantics(from, to Peer) {
	m.Helper()
	for _, args := range []string{"upload %s 3000000", "download %s 3000000", "reset %s"} {
		_, err := m.Probe(from, fmt.Sprintf(args, to.Backend()))
		framework.Must(m.T, err)
	}
	framework.Must(m.T, m.CheckFailure(from, "connect "+Address(to.IP, ClosedPort), ConnectionRefused))
}

// GatewayAccount is the name of the gateway's service account, in the test's namespace.
const GatewayAccount = "gateway"

// BothProtocols returns the protocols that netprobe serves.
func BothProtocols() []string { return []string{"tcp", "udp"} }

// Mesh is a kubelet node and two bare Tombolo hosts that have no route to its pods or to each other's. The embedded fixture is that of
// the kubelet node.
type Mesh struct {
	*framework.Fixture
	// NATNode is behind NAT, uses reverse://, and has a host policy. SSHNode uses ssh://.
	NATNode, SSHNode *framework.Node
	// Machine is the kubelet node itself, and Remote is a pod on it. The other pods are each behind a Service of their own name.
	Machine, Remote, NATPod, NATNeighbor, SSHPod Peer
	HostPolicy                                   string
	Gateway                                      **testbed.Process // shared with subtests
}

// Peer is a client or a server: a pod, or the node's machine if Pod is nil.
type Peer struct {
	Node     *framework.Node
	Pod      *v1.Pod
	Name, IP string
}

// Backend is the address of the peer's server.
func (p Peer) Backend() string { return Address(p.IP, BackendPort) }

// StartMesh adds the two hosts and their pods to the cluster of StartCluster. It starts no gateway.
func StartMesh(t *testing.T, cluster *framework.Fixture) *Mesh {
	t.Helper()
	m := &Mesh{Fixture: cluster.Subtest(t), HostPolicy: filepath.Join(t.TempDir(), "policy.yaml"), Gateway: new(*testbed.Process)}
	m.WriteHostPolicy("inbound: true")
	for _, f := range []*framework.Fixture{
		CreateIsolatedHost(t, m.Fixture, "nat", func(node *framework.Node) {
			m.NATNode, node.Bare, node.OwnNodeIP, node.Reverse = node, true, true, true
			node.HostArgs, node.HostWrapper = []string{"--policy", m.HostPolicy}, framework.UnitCapabilities(t)
		}),
		CreateIsolatedHost(t, m.Fixture, "ssh", func(node *framework.Node) {
			m.SSHNode, node.Bare, node.OwnNodeIP, node.SSHUser = node, true, true, testbed.SSHUser
		}),
	} {
		m.grant(f.AccountNamespace, f.ServiceAccount, watchRule("", "nodes", "pods", "namespaces"), watchRule("networking.k8s.io", "networkpolicies"))
		RunNode(f, "--address", f.NodeIP.String())
	}
	m.Kubectl("create", "serviceaccount", GatewayAccount)
	m.grant(m.Namespace, GatewayAccount, watchRule("", "nodes", "pods"), rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"serviceaccounts/token"}, ResourceNames: []string{GatewayAccount}, Verbs: []string{"create"},
	})
	framework.Must(t, m.NATNode.AwaitNodeReady(t.Context()))
	framework.Must(t, m.SSHNode.AwaitNodeReady(t.Context()))
	pods := []*v1.Pod{m.CreateBackend(m.NATNode, "nat-0"), m.CreateBackend(m.NATNode, "nat-1"), m.CreateBackend(m.SSHNode, "ssh-0")}
	m.NATPod, m.NATNeighbor, m.SSHPod = m.NewPeer(m.NATNode, pods[0]), m.NewPeer(m.NATNode, pods[1]), m.NewPeer(m.SSHNode, pods[2])
	remote, err := m.Client().CoreV1().Pods(m.Namespace).Get(t.Context(), "remote-0", metav1.GetOptions{})
	framework.Must(t, err)
	m.Remote, m.Machine = m.NewPeer(m.Node, remote), Peer{Node: m.Node, Name: m.NodeName, IP: m.Host.Address().String()}
	return m
}

func watchRule(group string, resources ...string) rbacv1.PolicyRule {
	return rbacv1.PolicyRule{APIGroups: []string{group}, Resources: resources, Verbs: []string{"list", "watch"}}
}

// grant gives a service account the rules in all namespaces, and lets it watch the Leases of nodes.
func (m *Mesh) grant(namespace, account string, rules ...rbacv1.PolicyRule) {
	m.Helper()
	rbac, meta := m.Client().RbacV1(), metav1.ObjectMeta{Name: namespace + ":" + account}
	subjects := []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: namespace, Name: account}}
	_, err := rbac.ClusterRoles().Create(m.Context(), &rbacv1.ClusterRole{ObjectMeta: meta, Rules: rules}, metav1.CreateOptions{})
	framework.Must(m.T, err)
	_, err = rbac.ClusterRoleBindings().Create(m.Context(),
		&rbacv1.ClusterRoleBinding{ObjectMeta: meta, Subjects: subjects, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: meta.Name}}, metav1.CreateOptions{})
	framework.Must(m.T, err)
	_, err = rbac.Roles(v1.NamespaceNodeLease).Create(m.Context(),
		&rbacv1.Role{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{watchRule("coordination.k8s.io", "leases")}}, metav1.CreateOptions{})
	framework.Must(m.T, err)
	_, err = rbac.RoleBindings(v1.NamespaceNodeLease).Create(m.Context(),
		&rbacv1.RoleBinding{ObjectMeta: meta, Subjects: subjects, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: meta.Name}}, metav1.CreateOptions{})
	framework.Must(m.T, err)
}

// WriteHostPolicy writes the policy of the host nat, with further fields of allow.network.
func (m *Mesh) WriteHostPolicy(network string) {
	m.Helper()
	const policy = `apiVersion: tombolo.dev/v1alpha1
kind: HostPolicy
allow: {hostNamespaces: [network], hostPaths: [{path: %q}], network: {installCNI: true, capturedCIDRs: [0.0.0.0/0, "::/0"], %s}}
`
	framework.Must(m.T, os.WriteFile(m.HostPolicy, fmt.Appendf(nil, policy, m.MarkDir, network), 0o600))
}

// Step runs a subtest.
func (m *Mesh) Step(name string, test func(*Mesh)) {
	m.Run(name, func(t *testing.T) {
		sub := *m
		sub.Fixture = m.Subtest(t)
		test(&sub)
	})
}

// FixtureOn returns the fixture for a node.
func (m *Mesh) FixtureOn(node *framework.Node) *framework.Fixture {
	return &framework.Fixture{T: m.T, Node: node, Namespace: m.Namespace, MarkDir: m.MarkDir}
}

// CreateBackend creates a backend, and a Service of the same name for it.
func (m *Mesh) CreateBackend(node *framework.Node, name string, edit ...func(*v1.Pod)) *v1.Pod {
	m.Helper()
	CreateService(m.Fixture, name, name)
	return m.CreatePod(BackendPod(m.FixtureOn(node), name, append(edit, InGroups(name))...))
}

// NewPeer waits until a pod is Ready.
func (m *Mesh) NewPeer(node *framework.Node, pod *v1.Pod) Peer {
	m.Helper()
	pod = m.AwaitPodReady(pod)
	return Peer{Node: node, Pod: pod, Name: pod.Name, IP: pod.Status.PodIP}
}

// Frontend is the address of a Service's port.
func (m *Mesh) Frontend(service string) string {
	return Address(ClusterIP(m.Fixture, service), ServicePort)
}

// RestartNodes restarts both nodes with further flags, and waits until they accept flows again.
func (m *Mesh) RestartNodes(flags ...string) {
	m.Helper()
	RunNode(m.FixtureOn(m.NATNode), flags...)
	RunNode(m.FixtureOn(m.SSHNode), flags...)
	m.AwaitSource(m.NATPod, m.SSHPod.Backend(), m.SSHPod)
	m.AwaitSource(m.SSHPod, m.NATPod.Backend(), m.NATPod)
}

// GatewayFlag returns the flag with which a node accepts the gateway.
func (m *Mesh) GatewayFlag() string {
	return "--gateway-service-account=" + m.Namespace + "/" + GatewayAccount
}

// StartGateway runs the gateway on the kubelet node, with only its documented capabilities.
func (m *Mesh) StartGateway() {
	m.Helper()
	kubeconfig, err := m.Env.Cluster.UserKubeconfig("system:serviceaccount:" + m.Namespace + ":" + GatewayAccount)
	framework.Must(m.T, err)
	*m.Gateway, err = m.Host.Run("tombolo-gateway", m.Host.Command(context.Background(),
		"env", "TOMBOLO_NODE_NAME="+m.NodeName,
		"setpriv", "--no-new-privs", "--inh-caps=-all", "--bounding-set=-all,+net_admin,+net_bind_service,+mknod,+net_raw,+sys_admin",
		m.Env.Binary, "gateway", "--kubeconfig", kubeconfig, "--service-account", m.Namespace+"/"+GatewayAccount, "-v=4"))
	framework.Must(m.T, err)
}

// Probe runs netprobe once.
func (m *Mesh) Probe(from Peer, args string) (string, error) {
	m.Helper()
	if from.Pod != nil {
		return RunProbe(m.FixtureOn(from.Node), from.Pod, args)
	}
	out, err := from.Node.Host.Exec(m.Context(), m.MarkPath("netprobe"), strings.Fields(args)...)
	return strings.TrimSpace(out), err
}

// check returns an error unless netprobe prints want.
func (m *Mesh) check(from Peer, args, want string) error {
	m.Helper()
	got, err := m.Probe(from, args)
	if err == nil && got != want {
		err = fmt.Errorf("got %q, want %q", got, want)
	}
	return err
}

// AwaitResponse waits until netprobe prints want in a peer's pod.
func (m *Mesh) AwaitResponse(from Peer, args, want string) {
	m.Helper()
	poll.Eventually(m.T, framework.Timeout, args+" from "+from.Name, func() error { return m.check(from, args, want) })
}

// AwaitSource waits until an address reaches a server over TCP and UDP, and the server sees the client's own address.
func (m *Mesh) AwaitSource(from Peer, address string, to Peer) {
	m.Helper()
	for _, protocol := range BothProtocols() {
		m.AwaitResponse(from, "source "+protocol+" "+address, to.Name+" "+from.IP)
	}
}

// AwaitPath is AwaitSource for the pod's address and for its Service.
func (m *Mesh) AwaitPath(from, to Peer) {
	m.Helper()
	m.AwaitSource(from, to.Backend(), to)
	m.AwaitSource(from, m.Frontend(to.Name), to)
}

// AwaitFailure waits until netprobe fails with an error that contains text.
func (m *Mesh) AwaitFailure(from Peer, args, text string) {
	m.Helper()
	poll.Eventually(m.T, framework.Timeout, "a failure of "+args+" from "+from.Name, func() error { return m.CheckFailure(from, args, text) })
}

// CheckFailure returns nil if netprobe fails in a peer's pod with an error that contains text.
func (m *Mesh) CheckFailure(from Peer, args, text string) error {
	m.Helper()
	if out, err := m.Probe(from, args); err == nil || !strings.Contains(err.Error(), text) {
		return fmt.Errorf("%s from %s: %q, %v; want an error with %q", args, from.Name, out, err, text) //nolint:errorlint // err may be nil
	}
	return nil
}

// OverIPv6 returns a dual-stack pod at its second address.
func (p Peer) OverIPv6() Peer {
	p.IP = p.Pod.Status.PodIPs[1].IP
	return p
}
