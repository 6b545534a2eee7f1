// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"os"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// policyPath is a probe that a NetworkPolicy can deny.
type policyPath struct {
	from party
	args string
	// local is set if the path does not need the link.
	local bool
}

// pathsTo returns the paths to a server over TCP and UDP.
func pathsTo(from party, local bool, addresses ...string) (paths []policyPath) {
	for _, address := range addresses {
		for _, protocol := range bothProtocols() {
			paths = append(paths, policyPath{from, "name " + protocol + " " + address + " 1", local})
		}
	}
	return paths
}

// testNetworkPolicy isolates a pod in both directions, and then allows its peers on single ports.
func (m *mesh) testNetworkPolicy() {
	guarded := m.party(m.ssh, m.serve(m.ssh, "guarded", func(p *v1.Pod) {
		p.Spec.Containers[0].Ports = []v1.ContainerPort{{Name: "backend", ContainerPort: backendPort, HostPort: hostPort}}
	}))
	// The second policy allows the paths in listed, and no policy allows those in unlisted.
	listed := []policyPath{
		{m.machine, "name tcp " + endpoint(m.ssh.host.Address().String(), hostPort) + " 1", true},
		{guarded, "connect " + endpoint(testbed.InternetServer, 80), true},
		{guarded, "lookup udp " + m.sshPod.name, true},
		{guarded, "lookup tcp single", false},
	}
	listed = append(listed, pathsTo(guarded, false, m.frontend("single"))...)
	listed = append(listed, pathsTo(m.remote, false, guarded.backend(), m.frontend(guarded.name))...)
	unlisted := []policyPath{
		{m.remote, "connect " + endpoint(guarded.ip, unlistedPort), false},
		{guarded, "connect " + endpoint(testbed.InternetResolver, 53), true},
		{m.natNeighbor, "connect " + guarded.backend(), false},
		{guarded, "connect " + m.natNeighbor.backend(), false},
	}
	for _, other := range []party{m.natPod, m.sshPod} {
		local := other.site == guarded.site
		listed = append(listed, pathsTo(other, local, guarded.backend(), m.frontend(guarded.name))...)
		listed = append(listed, pathsTo(guarded, local, other.backend(), m.frontend(other.name))...)
		unlisted = append(unlisted,
			policyPath{other, "connect " + endpoint(guarded.ip, unlistedPort), local}, policyPath{guarded, "connect " + endpoint(other.ip, unlistedPort), local})
	}
	all := slices.Concat(unlisted, listed)
	m.step("no policy", func(m *mesh) { m.awaitVerdicts(all, nil) })

	m.createPolicy("deny", guarded.name, networkingv1.NetworkPolicySpec{})
	m.step("isolated", func(m *mesh) {
		m.awaitVerdicts(nil, all)
		m.awaitPath(m.remote, m.sshPod)
		awaitInternet(m.at(m.ssh), m.sshPod.pod, "www")
	})
	m.step("isolated offline", func(m *mesh) { m.testVerdictsOffline(nil, all) })

	m.kubectl("label", "pod", m.remote.name, m.natPod.name, m.sshPod.name, "trusted=member")
	m.createPolicy("allow", guarded.name, m.allowingSpec())
	m.step("allowed", func(m *mesh) { m.awaitVerdicts(listed, unlisted) })
	m.step("allowed offline", func(m *mesh) { m.testVerdictsOffline(listed, unlisted) })
	m.step("first connection", (*mesh).testFirstConnection)

	m.kubectl("delete", "networkpolicy", "deny", "allow")
	m.step("deleted", func(m *mesh) { m.awaitVerdicts(unlisted, nil) })
}

// createPolicy isolates a group of pods in both directions.
func (m *mesh) createPolicy(name, group string, spec networkingv1.NetworkPolicySpec) {
	m.Helper()
	spec.PodSelector = *groupSelector(group)
	spec.PolicyTypes = []networkingv1.PolicyType{networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress}
	_, err := m.client().NetworkingV1().NetworkPolicies(m.namespace).Create(m.Context(),
		&networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: spec}, metav1.CreateOptions{})
	must(m.T, err)
}

func groupSelector(group string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: map[string]string{group: "member"}}
}

// allowingSpec allows the backend port between the pod and the group "trusted", its hostPort, the cluster DNS and the internet's web server.
func (m *mesh) allowingSpec() networkingv1.NetworkPolicySpec {
	ports := func(port int32) []networkingv1.NetworkPolicyPort {
		return []networkingv1.NetworkPolicyPort{{Port: new(intstr.FromInt32(port))}, {Port: new(intstr.FromInt32(port)), Protocol: new(v1.ProtocolUDP)}}
	}
	address := func(ip string) []networkingv1.NetworkPolicyPeer {
		return []networkingv1.NetworkPolicyPeer{{IPBlock: &networkingv1.IPBlock{CIDR: ip + "/32"}}}
	}
	trusted := []networkingv1.NetworkPolicyPeer{{PodSelector: groupSelector("trusted")}}
	return networkingv1.NetworkPolicySpec{
		Ingress: []networkingv1.NetworkPolicyIngressRule{
			{From: trusted, Ports: ports(backendPort)},
			{From: address(m.machine.ip), Ports: []networkingv1.NetworkPolicyPort{{Port: new(intstr.FromString("backend"))}}},
		},
		Egress: []networkingv1.NetworkPolicyEgressRule{
			{To: trusted, Ports: ports(backendPort)},
			{To: address(m.machine.ip), Ports: ports(53)}, // the endpoint of the cluster DNS
			{To: address(testbed.InternetServer)},
		},
	}
}

// verdict returns an error unless a path works or is denied, as given.
func (m *mesh) verdict(p policyPath, allowed bool) error {
	m.Helper()
	switch {
	case allowed:
		_, err := m.probe(p.from, p.args)
		return err
	case !p.local && strings.HasPrefix(p.args, "name udp"):
		return m.checkFailure(p.from, p.args, "timeout") // a node drops the datagrams that it denies
	default:
		return m.checkFailure(p.from, p.args, "connection refused")
	}
}

// awaitVerdicts probes several paths at a time, because some wait for a timeout.
func (m *mesh) awaitVerdicts(allowed, denied []policyPath) {
	var group errgroup.Group
	group.SetLimit(8)
	for i, p := range slices.Concat(allowed, denied) {
		group.Go(func() error {
			m.step(p.args+" from "+p.from.name, func(m *mesh) {
				eventually(m.T, usual, "the verdict", func() error { return m.verdict(p, i < len(allowed)) })
			})
			return nil
		})
	}
	must(m.T, group.Wait())
}

// testVerdictsOffline checks the paths that need no link while the link of the host ssh is cut, and then without the host process too.
func (m *mesh) testVerdictsOffline(allowed, denied []policyPath) {
	testbed.Long(m.T)
	check := func() {
		for i, paths := range [][]policyPath{allowed, denied} {
			for _, p := range paths {
				if !p.local {
					continue
				}
				if err := m.verdict(p, i == 0); err != nil {
					m.Errorf("%s from %s: %v", p.args, p.from.name, err)
				}
			}
		}
	}
	k := m.at(m.ssh)
	func() {
		setLinkCut(k, "-I")
		defer setLinkCut(k, "-D")
		must(m.T, m.checkFailure(m.sshPod, "connect "+m.natPod.backend(), "dial tcp"))
		check()
		awaitNoHostProcess(m.T, k.site, usual)
		check()
	}()
	m.awaitPath(m.natPod, m.sshPod)
	m.awaitVerdicts(allowed, denied)
}

// testFirstConnection checks that the rules of a new pod are in effect for the first thing that its container does.
func (m *mesh) testFirstConnection() {
	testbed.Long(m.T)
	first := func(name, address string) string {
		script := netprobe + " connect " + address + " 2>/marks/" + name + " || true"
		m.awaitPhase(m.create(m.at(m.ssh).pod(name, script, behind("newcomer"), restart(v1.RestartPolicyNever))), v1.PodSucceeded)
		problem, err := os.ReadFile(m.mark(name))
		must(m.T, err)
		return string(problem)
	}
	m.createPolicy("newcomer", "newcomer", m.allowingSpec())
	if problem := first("first-allowed", endpoint(testbed.InternetServer, 80)); problem != "" {
		m.Errorf("an allowed first connection failed: %s", problem)
	}
	if problem := first("first-denied", endpoint(testbed.InternetResolver, 53)); !strings.Contains(problem, refused) {
		m.Errorf("a denied first connection: %q, want %q", problem, refused)
	}
}
