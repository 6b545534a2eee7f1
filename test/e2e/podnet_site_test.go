// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// siteResync bounds the wait for a state that the node learns in its next periodic reconciliation.
const siteResync = time.Minute + usual

// lan is two Tombolo hosts in one LAN, which have no route to each other's pods. client and stranger run on east, and server on west.
type lan struct {
	*mesh
	east, west               *site
	client, stranger, server party
}

// TestDirectTrafficWithinASite follows two hosts from their owners' consent through outages and a blocked path.
func TestDirectTrafficWithinASite(t *testing.T) {
	testbed.Long(t)
	l := startLAN(t, startNetwork(t, testbed.Options{}))
	for _, step := range []struct {
		name string
		run  func(lan)
	}{
		{"consent", lan.testConsent}, {"direct", lan.testDirect}, {"policy", lan.testPolicy},
		{"outage", lan.testOutage}, {"blocked", lan.testBlocked}, {"label removed", lan.testLabelRemoved},
	} {
		l.step(step.name, func(m *mesh) {
			sub := l
			sub.mesh = m
			step.run(sub)
		})
		if t.Failed() {
			return
		}
	}
}

func startLAN(t *testing.T, cluster *tester) lan {
	t.Helper()
	l := lan{mesh: &mesh{tester: cluster.part(t)}}
	start := func(name string) *site {
		k := isolatedSite(t, l.tester, name, func(s *site) { s.bare, s.ownNodeIP, s.hostArgs = true, true, []string{"--offline-max=1h"} })
		l.grant(k.account, k.serviceAccount, watchRule("", "nodes", "pods", "namespaces"), watchRule("networking.k8s.io", "networkpolicies"))
		runNode(k, "--address", k.nodeIP.String(), "--network-policy", "--offline", "--node-labels=tombolo.dev/site=berlin")
		return k.site
	}
	l.east, l.west = start("east"), start("west")
	must(t, errors.Join(l.east.awaitReady(t.Context()), l.west.awaitReady(t.Context())))
	pods := []*v1.Pod{l.serve(l.east, "client", behind("trusted")), l.serve(l.east, "stranger"), l.serve(l.west, "server")}
	l.client, l.stranger, l.server = l.party(l.east, pods[0]), l.party(l.east, pods[1]), l.party(l.west, pods[2])
	return l
}

func (l lan) both(do func(*tester)) {
	l.Helper()
	do(l.at(l.east))
	do(l.at(l.west))
}

func (l lan) restartHost(k *tester) {
	l.Helper()
	k.killHost(l.T)
	must(l.T, k.startHost())
}

// awaitRoute waits until the pods reach each other by address and by Service, either without a payload byte on a link, or over both.
func (l lan) awaitRoute(direct bool) {
	l.Helper()
	l.awaitPath(l.client, l.server)
	l.awaitPath(l.server, l.client)
	const size = 1 << 20
	probes := []string{fmt.Sprint("upload ", l.server.backend(), " ", size), fmt.Sprint("download ", l.frontend("server"), " ", size),
		"name udp " + l.server.backend() + " 1", "name udp " + l.frontend("server") + " 1"}
	bytes := func(s *site) float64 { return metricSum(l.T, scrapeNode(l.at(s)), "tombolo_network_bytes_total") }
	eventually(l.T, usual, fmt.Sprintf("traffic with direct=%t", direct), func() error {
		east, west := bytes(l.east), bytes(l.west)
		for _, args := range probes {
			if _, err := l.probe(l.client, args); err != nil {
				return err
			}
		}
		if east, west = bytes(l.east)-east, bytes(l.west)-west; direct && east+west != 0 || !direct && min(east, west) < 2*size {
			return fmt.Errorf("the links carried %.0f and %.0f bytes", east, west)
		}
		return nil
	})
}

func (l lan) awaitGauge(s *site, name string, want float64) {
	l.Helper()
	eventually(l.T, siteResync, name+" of node "+s.name, func() error {
		if got := metricSum(l.T, scrapeNode(l.at(s)), name); got != want {
			return fmt.Errorf("got %v, want %v", got, want)
		}
		return nil
	})
}

// testConsent checks that the label is not enough while a host lacks --site-cidr.
func (l lan) testConsent() {
	consent := func(s *site) {
		s.hostArgs = append(s.hostArgs, "--site-cidr="+netip.PrefixFrom(s.host.Address(), 24).Masked().String())
		l.restartHost(l.at(s))
	}
	consent(l.east)
	awaitWarning(l.at(l.west), "SiteNotJoined", "set --site-cidr")
	l.awaitRoute(false)
	consent(l.west)
	l.both(func(k *tester) { l.awaitGauge(k.site, "tombolo_network_site_peers", 1) })
}

func (l lan) testDirect() {
	l.awaitRoute(true)
	_, err := execIn(l.at(l.east), l.client.pod, "ping", "-c1", "-W10", l.server.ip) // the link carries no ICMP
	must(l.T, err)
	createService(l.tester, "headless", "server", func(s *v1.ServiceSpec) { s.ClusterIP = v1.ClusterIPNone })
	l.awaitSource(l.client, endpoint("headless", backendPort), l.server)
	l.awaitRoute(true)

	l.kubectl("label", "pod", l.server.name, l.stranger.name, "mixed=member")
	l.awaitResponse(l.client, "name tcp "+endpoint(createService(l.tester, "mixed", "mixed"), servicePort)+" 60", "remote-0 server stranger")
	local := createService(l.tester, "local", "mixed", func(s *v1.ServiceSpec) { s.InternalTrafficPolicy = new(v1.ServiceInternalTrafficPolicyLocal) })
	l.awaitResponse(l.client, "name tcp "+endpoint(local, servicePort)+" 30", "stranger")
}

// verdicts returns the paths that the policy of testPolicy allows, and those that it denies.
func (l lan) verdicts() (allowed, denied []policyPath) {
	allowed = slices.Concat(pathsTo(l.client, true, l.server.backend(), l.frontend("server")), pathsTo(l.server, true, l.client.backend(), l.frontend("client")))
	denied = slices.Concat(pathsTo(l.stranger, true, l.server.backend(), l.frontend("server")), pathsTo(l.server, true, l.stranger.backend(), l.frontend("stranger")))
	return allowed, append(denied, policyPath{l.client, "connect " + endpoint(l.server.ip, unlistedPort), true})
}

// testPolicy isolates the server in both directions, except for the group "trusted". The policy stays for the later steps.
func (l lan) testPolicy() {
	allowed, denied := l.verdicts()
	l.awaitVerdicts(denied, nil)
	l.createPolicy("deny", "server", networkingv1.NetworkPolicySpec{})
	l.awaitVerdicts(nil, allowed)
	l.machine.ip = l.host.Address().String()
	l.createPolicy("allow", "server", l.allowingSpec())
	l.awaitVerdicts(allowed, denied)
	l.awaitRoute(true)
}

// hold starts two connections to the server, each as the first action of a new pod. The result waits until both carry more data.
func (l lan) hold() (requireAlive func()) {
	names := []string{"hold-pod", "hold-service"}
	for i, address := range []string{l.server.backend(), l.frontend("server")} {
		script := fmt.Sprintf("exec %s hold %s >/marks/%s 2>&1", netprobe, address, names[i])
		l.create(l.at(l.east).pod(names[i], script, everywhere, behind("trusted"), restart(v1.RestartPolicyNever)))
		l.awaitLines(names[i], 1)
	}
	return func() {
		l.Helper()
		for _, name := range names {
			before := len(l.read(name))
			eventually(l.T, usual, "an echo in pod "+name, func() error {
				out := l.read(name)
				if problem := strings.ReplaceAll(out, "echo\n", ""); problem != "" {
					l.Fatalf("the connection of pod %s failed: %s", name, problem)
				}
				if len(out) < before+2*len("echo\n") {
					return errNotYet
				}
				return nil
			})
		}
	}
}

func (l lan) awaitReadiness(p party, want v1.ConditionStatus) {
	l.Helper()
	eventually(l.T, siteResync, "Ready="+string(want)+" of pod "+p.name, func() error {
		pod, err := l.tester.client().CoreV1().Pods(l.namespace).Get(l.Context(), p.name, metav1.GetOptions{})
		if err == nil && !slices.ContainsFunc(pod.Status.Conditions, func(c v1.PodCondition) bool { return c.Type == v1.PodReady && c.Status == want }) {
			err = errNotYet
		}
		return err
	})
}

// testOutage holds connections through a cut of both links, a restart of all processes during the cut, and another one after it.
func (l lan) testOutage() {
	requireAlive := l.hold()
	// The interface has a new index if its host has been without peers for a moment.
	interfaces := func() (indexes string) {
		l.both(func(k *tester) {
			out, err := k.host.Exec(l.Context(), "nsenter", "--net=/run/tombolo/router", "ip", "-oneline", "link", "show", "type", "vxlan")
			must(l.T, err)
			indexes += strings.Fields(out)[0]
		})
		return indexes
	}
	before := interfaces()
	restartAll := func() {
		l.both(func(k *tester) {
			k.killNode(l.T)
			l.restartHost(k)
			k.restartNode(l.T)
			eventually(l.T, usual, "the metrics of node "+k.name, func() error {
				conn, err := new(net.Dialer).DialContext(l.Context(), "tcp", k.metricsAddress)
				if err != nil {
					return err
				}
				return conn.Close()
			})
		})
	}
	// The name is first used during the cut, so its address cannot come from a cache.
	l.awaitSource(l.client, endpoint(createService(l.tester, "unused", "server"), servicePort), l.server)
	l.both(func(k *tester) { awaitStoredService(k, "unused") })
	requireWorks := func() {
		requireAlive()
		l.awaitVerdicts(l.verdicts())
		l.awaitSource(l.client, endpoint("unused", servicePort), l.server)
	}

	l.both(func(k *tester) { setLinkCut(k, "-I") })
	l.awaitReadiness(l.server, v1.ConditionFalse)
	l.awaitReadiness(l.client, v1.ConditionFalse)
	l.both(func(k *tester) { awaitLog(l.T, k.hostProc, "Offline engine took over the pods") })
	requireWorks()
	restartAll()
	requireWorks()

	// The node of east now sends a state in which the pods of west are not ready.
	setLinkCut(l.at(l.east), "-D")
	l.awaitReadiness(l.client, v1.ConditionTrue)
	l.awaitGauge(l.east, "tombolo_network_site_peers", 1)
	l.awaitSource(l.client, l.server.backend(), l.server)
	requireAlive()

	setLinkCut(l.at(l.west), "-D")
	l.awaitReadiness(l.server, v1.ConditionTrue)
	restartAll()
	l.both(func(k *tester) { l.awaitGauge(k.site, "tombolo_network_site_peers", 1) })
	l.awaitRoute(true)
	requireWorks()
	if after := interfaces(); after != before {
		l.Errorf("the indexes of the VXLAN interfaces changed from %s to %s", before, after)
	}
}

// testBlocked drops the direct traffic in one direction, as a firewall would.
func (l lan) testBlocked() {
	rule := " INPUT -p udp -s " + l.east.host.Address().String() + " -j DROP"
	inNetwork(l.at(l.west), "iptables -I"+rule)
	awaitWarning(l.at(l.east), "DirectPathBlocked", "Node west does not respond")
	l.awaitGauge(l.east, "tombolo_network_site_blocked", 1)
	l.awaitRoute(false)
	l.awaitFailure(l.stranger, "connect "+l.server.backend(), refused)

	inNetwork(l.at(l.west), "iptables -D"+rule)
	l.awaitRoute(true)
	l.awaitGauge(l.east, "tombolo_network_site_blocked", 0)
}

func (l lan) testLabelRemoved() {
	l.kubectl("label", "node", l.west.name, "tombolo.dev/site-")
	l.both(func(k *tester) { l.awaitGauge(k.site, "tombolo_network_site_peers", 0) })
	l.awaitRoute(false)
}
