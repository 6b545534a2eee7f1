// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"net/netip"
	"os"
	"testing"

	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestUpgradeOfTheNetwork lets the last release create the kernel objects, the files in /run/tombolo, the pod CIDR Leases and the peer
// annotations, and replaces its processes under running pods.
func TestUpgradeOfTheNetwork(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	testUpgradeOfTheNetwork(t, require(t).binary, requireRelease(t, lastRelease))
}

func testUpgradeOfTheNetwork(t *testing.T, current, old string) {
	// Each subtest has its own cluster, because a gateway and --network-policy involve all nodes.
	start := func(t *testing.T, options testbed.Options) *tester {
		cluster := startNetwork(t, options)
		cluster.env.binary = old
		return cluster
	}
	t.Run("online", func(t *testing.T) { testNetworkUpgrade(t, start(t, testbed.Options{DualStack: true}), current) })
	t.Run("offline", func(t *testing.T) {
		cluster := start(t, testbed.Options{})
		for name, builtIn := range map[string]bool{"built-in": true, "bridge": false} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				startOfflineNetwork(t, cluster, name, builtIn).testUpgrade(current)
			})
		}
	})
}

// networkUpgrade is a mesh with a gateway, and with further pods on the host nat.
type networkUpgrade struct {
	// published has a hostPort. A NetworkPolicy lets only the mesh's natPod reach guarded. hostNetwork uses --host-network-routes.
	published, guarded, hostNetwork party
	held                            map[*site][]unchanged
	// newest is the pod that the previous step started.
	newest *v1.Pod
}

// echoSessionScript holds one connection to the echo of netprobe serve, and appends the responses to the mark "session". The container
// exits if the connection ends.
const echoSessionScript = `{ printf '\003\0\0\0\0\0\0\0\001'; while echo; do sleep 0.2; done; } | nc %s %d >> /marks/session`

func testNetworkUpgrade(t *testing.T, cluster *tester, current string) {
	old := cluster.env.binary
	m := startMesh(t, cluster)
	m.nat.hostBinary, m.nat.nodeBinary, m.ssh.nodeBinary = old, old, old
	u := startNetworkUpgrade(m)
	gateway := func(t *testing.T, binary string) {
		must(t, (*m.gateway).Stop(t.Context()))
		m.env.binary = binary
		m.startGateway()
	}
	for i, step := range []struct {
		name     string
		switchTo func(*testing.T, string)
		binary   string
	}{
		// The node is rolled back once, so that each current process meets a peer whose state only the release has written.
		{"current node and released host", m.nat.switchNode, current},
		{"both released", m.nat.switchNode, old},
		{"released node and current host", m.nat.switchHost, current},
		{"both current", m.nat.switchNode, current},
		{"current gateway", gateway, current},
		{"current ssh node and host", m.ssh.switchNode, current},
		{"host rolled back", m.nat.switchHost, old},
		{"node rolled back", m.nat.switchNode, old},
	} {
		step.switchTo(t, step.binary)
		if m.step(step.name, func(m *mesh) { u.check(m, fmt.Sprintf("step-%d", i)) }); t.Failed() {
			return
		}
	}
}

func startNetworkUpgrade(m *mesh) *networkUpgrade {
	m.Helper()
	policy := `apiVersion: tombolo.dev/v1alpha1
kind: HostPolicy
allow: {hostNamespaces: [network], hostPaths: [{path: %q}], hostPorts: [%d],
  network: {installCNI: true, capturedCIDRs: [0.0.0.0/0, "::/0"], inbound: true, hostRoutes: true}}
`
	must(m.T, os.WriteFile(m.hostPolicy, fmt.Appendf(nil, policy, m.dir, hostPort), 0o600))
	m.nat.switchHost(m.T, m.nat.hostBinary)
	m.nat.nodeCommand = append(m.nat.nodeCommand, "--host-network-routes")
	m.startGateway()
	m.restartNodes(m.gatewayFlag(), "--network-policy")

	k := m.at(m.nat)
	u := &networkUpgrade{held: map[*site][]unchanged{}}
	u.published = m.party(m.nat, m.serve(m.nat, "published", func(p *v1.Pod) {
		p.Spec.Containers[0].Ports = []v1.ContainerPort{{ContainerPort: backendPort, HostPort: hostPort}}
	}))
	u.guarded = m.party(m.nat, m.serve(m.nat, "guarded"))
	u.hostNetwork = m.party(m.nat, m.create(k.pod("host-network", "exec sleep 1d", everywhere, func(p *v1.Pod) {
		p.Spec.HostNetwork, p.Spec.DNSPolicy = true, v1.DNSClusterFirstWithHostNet
	})))
	_, err := m.client().NetworkingV1().NetworkPolicies(m.namespace).Create(m.Context(), &networkingv1.NetworkPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: u.guarded.name}, Spec: networkingv1.NetworkPolicySpec{
			PodSelector: *groupSelector(u.guarded.name),
			Ingress:     []networkingv1.NetworkPolicyIngressRule{{From: []networkingv1.NetworkPolicyPeer{{PodSelector: groupSelector(m.natPod.name)}}}},
		},
	}, metav1.CreateOptions{})
	must(m.T, err)
	m.awaitFailure(m.natNeighbor, "connect "+u.guarded.backend(), refused)
	createService(m.tester, "ipv6", "single", func(s *v1.ServiceSpec) { s.IPFamilies = []v1.IPFamily{v1.IPv6Protocol} })

	m.awaitPath(m.natPod, m.natNeighbor)
	session := m.party(m.nat, m.create(k.pod("session", fmt.Sprintf(echoSessionScript, clusterIP(m.tester, m.natNeighbor.name), servicePort), everywhere)))
	for _, p := range []party{m.natPod, m.natNeighbor, m.sshPod, u.published, u.guarded, u.hostNetwork, session} {
		u.held[p.site] = append(u.held[p.site], m.at(p.site).hold(p.pod))
	}
	u.check(m, "released")
	return u
}

// check requires that every kind of path works. It starts a pod of the given name, and deletes that of the previous check.
func (u *networkUpgrade) check(m *mesh, name string) {
	k := m.at(m.nat)
	// The filter must hold throughout, so this probe gets no retry.
	must(m.T, m.checkFailure(m.natNeighbor, "connect "+u.guarded.backend(), refused))
	// The paths across the link come first. They need the new process, whereas the others work with the rules of the previous one.
	for _, from := range []party{m.natPod, m.sshPod, u.hostNetwork} {
		for _, protocol := range bothProtocols() {
			m.awaitResponse(from, "name "+protocol+" single:80 1", m.remote.name)
		}
	}
	m.awaitResponse(m.natPod, "name tcp ipv6:80 1", m.remote.name)
	for _, path := range [][2]party{
		{m.natPod, m.sshPod}, {m.sshPod, m.natPod}, {m.remote, m.natPod}, {m.remote, m.sshPod}, {m.natPod, m.natNeighbor}, {m.natPod, u.guarded},
	} {
		m.awaitPath(path[0], path[1])
	}
	m.requireConnectionSemantics(m.natPod, m.sshPod)
	m.requireConnectionSemantics(m.remote, m.natPod)
	m.awaitResponse(m.natPod, "name tcp "+endpoint(u.hostNetwork.ip, hostPort)+" 1", u.published.name)
	awaitInternet(k, m.natPod.pod, name)
	for _, from := range []party{m.natNeighbor, m.sshPod, m.remote} {
		must(m.T, m.checkFailure(from, "connect "+u.guarded.backend(), refused))
	}

	added := m.party(m.nat, m.serve(m.nat, name))
	if block := netip.PrefixFrom(netip.MustParseAddr(m.natPod.ip), 24).Masked(); !block.Contains(netip.MustParseAddr(added.ip)) {
		m.Errorf("the new pod has the address %s, outside the node's %s", added.ip, block)
	}
	m.awaitPath(m.natPod, added)
	m.awaitPath(m.remote, added)
	m.awaitPath(added, m.sshPod)
	m.awaitResponse(added, "name tcp "+m.frontend(name)+" 1", name)
	if u.newest != nil {
		m.remove(u.newest)
		m.awaitGone(u.newest, usual)
	}
	u.newest = added.pod

	m.awaitLines("session", m.lines("session")+2)
	for s, pods := range u.held {
		for _, pod := range pods {
			m.at(s).requireUnchanged(pod)
			if pod.pod.Status.PodIP == added.ip {
				m.Errorf("the new pod has the address %s of pod %s", added.ip, pod.pod.Name)
			}
		}
	}
}

// testUpgrade replaces the host while no node runs, so that the current offline engine has only the release's checkpoint and kernel objects.
func (n *offlineNetwork) testUpgrade(current string) {
	held := []unchanged{n.hold(n.unattended), n.hold(n.caller), n.hold(n.server)}
	awaitProbe(n.tester, n.caller, "name tcp single:80 1", "remote-0")
	n.killNode(n.T)
	n.switchHost(n.T, current)
	n.put(n.late.Name)
	awaitProbe(n.tester, n.caller, "name tcp "+n.late.Name+":80 1", n.late.Name) // only the offline engine can have made it a backend
	n.check()
	for _, node := range []string{n.env.binary, current} {
		n.switchNode(n.T, node)
		awaitProbe(n.tester, n.caller, "name tcp single:80 1", "remote-0")
		n.check()
	}
	for _, pod := range held {
		n.requireUnchanged(pod)
	}
	requireNothingSkipped(n.T, n.site)
}
