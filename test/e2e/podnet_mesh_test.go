// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// gatewayAccount is the name of the gateway's service account, in the test's namespace.
const gatewayAccount = "gateway"

func bothProtocols() []string { return []string{"tcp", "udp"} }

// mesh is a kubelet node and two bare Tombolo hosts that have no route to its pods or to each other's. The embedded tester is that of
// the kubelet node.
type mesh struct {
	*tester
	// nat is behind NAT, uses reverse://, and has a host policy. ssh uses ssh://.
	nat, ssh *site
	// machine is the kubelet node itself, and remote is a pod on it. The other pods are each behind a Service of their own name.
	machine, remote, natPod, natNeighbor, sshPod party
	hostPolicy                                   string
	gateway                                      **testbed.Process // shared with subtests
}

// party is a client or a server: a pod, or the site's machine if pod is nil.
type party struct {
	site     *site
	pod      *v1.Pod
	name, ip string
}

// backend is the address of the party's server.
func (p party) backend() string { return endpoint(p.ip, backendPort) }

// startMesh adds the two hosts and their pods to the cluster of startNetwork. It starts no gateway.
func startMesh(t *testing.T, cluster *tester) *mesh {
	t.Helper()
	m := &mesh{tester: cluster.part(t), hostPolicy: filepath.Join(t.TempDir(), "policy.yaml"), gateway: new(*testbed.Process)}
	m.writeHostPolicy("inbound: true")
	for _, k := range []*tester{
		isolatedSite(t, m.tester, "nat", func(s *site) {
			m.nat, s.bare, s.ownNodeIP, s.reverse = s, true, true, true
			s.hostArgs, s.hostWrapper = []string{"--policy", m.hostPolicy}, unitCapabilities(t)
		}),
		isolatedSite(t, m.tester, "ssh", func(s *site) { m.ssh, s.bare, s.ownNodeIP, s.sshUser = s, true, true, testbed.SSHUser }),
	} {
		m.grant(k.account, k.serviceAccount, watchRule("", "nodes", "pods", "namespaces"), watchRule("networking.k8s.io", "networkpolicies"))
		runNode(k, "--address", k.nodeIP.String())
	}
	m.kubectl("create", "serviceaccount", gatewayAccount)
	m.grant(m.namespace, gatewayAccount, watchRule("", "nodes", "pods"), rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"serviceaccounts/token"}, ResourceNames: []string{gatewayAccount}, Verbs: []string{"create"},
	})
	must(t, m.nat.awaitReady(t.Context()))
	must(t, m.ssh.awaitReady(t.Context()))
	pods := []*v1.Pod{m.serve(m.nat, "nat-0"), m.serve(m.nat, "nat-1"), m.serve(m.ssh, "ssh-0")}
	m.natPod, m.natNeighbor, m.sshPod = m.party(m.nat, pods[0]), m.party(m.nat, pods[1]), m.party(m.ssh, pods[2])
	remote, err := m.client().CoreV1().Pods(m.namespace).Get(t.Context(), "remote-0", metav1.GetOptions{})
	must(t, err)
	m.remote, m.machine = m.party(m.site, remote), party{site: m.site, name: m.name, ip: m.host.Address().String()}
	return m
}

func watchRule(group string, resources ...string) rbacv1.PolicyRule {
	return rbacv1.PolicyRule{APIGroups: []string{group}, Resources: resources, Verbs: []string{"list", "watch"}}
}

// grant gives a service account the rules in all namespaces, and lets it watch the Leases of nodes.
func (m *mesh) grant(namespace, account string, rules ...rbacv1.PolicyRule) {
	m.Helper()
	rbac, meta := m.client().RbacV1(), metav1.ObjectMeta{Name: namespace + ":" + account}
	subjects := []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: namespace, Name: account}}
	_, err := rbac.ClusterRoles().Create(m.Context(), &rbacv1.ClusterRole{ObjectMeta: meta, Rules: rules}, metav1.CreateOptions{})
	must(m.T, err)
	_, err = rbac.ClusterRoleBindings().Create(m.Context(),
		&rbacv1.ClusterRoleBinding{ObjectMeta: meta, Subjects: subjects, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: meta.Name}}, metav1.CreateOptions{})
	must(m.T, err)
	_, err = rbac.Roles(v1.NamespaceNodeLease).Create(m.Context(),
		&rbacv1.Role{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{watchRule("coordination.k8s.io", "leases")}}, metav1.CreateOptions{})
	must(m.T, err)
	_, err = rbac.RoleBindings(v1.NamespaceNodeLease).Create(m.Context(),
		&rbacv1.RoleBinding{ObjectMeta: meta, Subjects: subjects, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: meta.Name}}, metav1.CreateOptions{})
	must(m.T, err)
}

// writeHostPolicy writes the policy of the host nat, with further fields of allow.network.
func (m *mesh) writeHostPolicy(network string) {
	m.Helper()
	const policy = `apiVersion: tombolo.dev/v1alpha1
kind: HostPolicy
allow: {hostNamespaces: [network], hostPaths: [{path: %q}], network: {installCNI: true, capturedCIDRs: [0.0.0.0/0, "::/0"], %s}}
`
	must(m.T, os.WriteFile(m.hostPolicy, fmt.Appendf(nil, policy, m.dir, network), 0o600))
}

// step runs a subtest.
func (m *mesh) step(name string, test func(*mesh)) {
	m.Run(name, func(t *testing.T) {
		sub := *m
		sub.tester = m.part(t)
		test(&sub)
	})
}

// at returns the tester for a site.
func (m *mesh) at(s *site) *tester {
	return &tester{T: m.T, site: s, namespace: m.namespace, dir: m.dir}
}

// serve creates a backend, and a Service of the same name for it.
func (m *mesh) serve(s *site, name string, edit ...func(*v1.Pod)) *v1.Pod {
	m.Helper()
	createService(m.tester, name, name)
	return m.create(backendPod(m.at(s), name, append(edit, behind(name))...))
}

// party waits until a pod is Ready.
func (m *mesh) party(s *site, pod *v1.Pod) party {
	m.Helper()
	pod = m.awaitPodReady(pod)
	return party{site: s, pod: pod, name: pod.Name, ip: pod.Status.PodIP}
}

// frontend is the address of a Service's port.
func (m *mesh) frontend(service string) string {
	return endpoint(clusterIP(m.tester, service), servicePort)
}

// restartNodes restarts both nodes with further flags, and waits until they accept flows again.
func (m *mesh) restartNodes(flags ...string) {
	m.Helper()
	runNode(m.at(m.nat), flags...)
	runNode(m.at(m.ssh), flags...)
	m.awaitSource(m.natPod, m.sshPod.backend(), m.sshPod)
	m.awaitSource(m.sshPod, m.natPod.backend(), m.natPod)
}

func (m *mesh) gatewayFlag() string {
	return "--gateway-service-account=" + m.namespace + "/" + gatewayAccount
}

// startGateway runs the gateway on the kubelet node, with only its documented capabilities.
func (m *mesh) startGateway() {
	m.Helper()
	kubeconfig, err := m.env.cluster.UserKubeconfig("system:serviceaccount:" + m.namespace + ":" + gatewayAccount)
	must(m.T, err)
	*m.gateway, err = m.host.Run("tombolo-gateway", m.host.Command(context.Background(),
		"env", "TOMBOLO_NODE_NAME="+m.name, // an older release would reject the flag
		"setpriv", "--no-new-privs", "--inh-caps=-all", "--bounding-set=-all,+net_admin,+net_bind_service,+sys_admin",
		m.env.binary, "gateway", "--kubeconfig", kubeconfig, "--service-account", m.namespace+"/"+gatewayAccount, "-v=4"))
	must(m.T, err)
}

// probe runs netprobe once.
func (m *mesh) probe(from party, args string) (string, error) {
	m.Helper()
	if from.pod != nil {
		return runProbe(m.at(from.site), from.pod, args)
	}
	out, err := from.site.host.Exec(m.Context(), m.mark("netprobe"), strings.Fields(args)...)
	return strings.TrimSpace(out), err
}

// check returns an error unless netprobe prints want.
func (m *mesh) check(from party, args, want string) error {
	m.Helper()
	got, err := m.probe(from, args)
	if err == nil && got != want {
		err = fmt.Errorf("got %q, want %q", got, want)
	}
	return err
}

func (m *mesh) awaitResponse(from party, args, want string) {
	m.Helper()
	eventually(m.T, usual, args+" from "+from.name, func() error { return m.check(from, args, want) })
}

// awaitSource waits until an address reaches a server over TCP and UDP, and the server sees the client's own address.
func (m *mesh) awaitSource(from party, address string, to party) {
	m.Helper()
	for _, protocol := range bothProtocols() {
		m.awaitResponse(from, "source "+protocol+" "+address, to.name+" "+from.ip)
	}
}

// awaitPath is awaitSource for the pod's address and for its Service.
func (m *mesh) awaitPath(from, to party) {
	m.Helper()
	m.awaitSource(from, to.backend(), to)
	m.awaitSource(from, m.frontend(to.name), to)
}

// awaitFailure waits until netprobe fails with an error that contains text.
func (m *mesh) awaitFailure(from party, args, text string) {
	m.Helper()
	eventually(m.T, usual, "a failure of "+args+" from "+from.name, func() error { return m.checkFailure(from, args, text) })
}

func (m *mesh) checkFailure(from party, args, text string) error {
	m.Helper()
	if out, err := m.probe(from, args); err == nil || !strings.Contains(err.Error(), text) {
		return fmt.Errorf("%s from %s: %q, %v; want an error with %q", args, from.name, out, err, text) //nolint:errorlint // err may be nil
	}
	return nil
}

// hostAddress is the first address of the /24 that holds a pod's address. The host uses it for its own connections.
func hostAddress(pod party) string {
	return netip.PrefixFrom(netip.MustParseAddr(pod.ip), 24).Masked().Addr().Next().String()
}
