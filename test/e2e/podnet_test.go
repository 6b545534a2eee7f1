// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// spreadFlows is enough flows to reach both of two backends, except with a probability of 2^-19.
	spreadFlows = " 20"
	// refused is the error of a dial that fails at connect. A flow that is accepted and then reset fails in a read instead.
	refused = "connect: connection refused"
)

// TestPodNetwork tests hosts that share no route with the cluster's pods and Services, against a kubelet node, kube-proxy and CoreDNS.
func TestPodNetwork(t *testing.T) {
	t.Parallel()
	require(t)
	if out, err := exec.CommandContext(t.Context(), "unshare", "--net", "sh", "-c", networkProbe).CombinedOutput(); err != nil {
		t.Skipf("the kernel lacks IPv6, ifb or tbf: %v: %s", err, out)
	}
	k := startNetwork(t, testbed.Options{DualStack: true})
	for name, test := range map[string]func(*testing.T, *tester){
		"bare host": testBareHost, "owner's CNI": testOwnersCNI, "host policy": testNetworkHostPolicy, "gateway": testGateway,
		"host without NetworkService": testHostWithoutNetworkService,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, k)
		})
	}
}

// testBareHost follows a host with only sshd, containerd and runc from its first pod to tombolo host reset.
func testBareHost(t *testing.T, cluster *tester) {
	k := isolatedSite(t, cluster, "bare", func(s *site) { s.bare, s.sshUser = true, testbed.SSHUser })
	inNetwork(k, "iptables -P FORWARD DROP; ip6tables -P FORWARD DROP") // as Docker does
	setLinkCut(k, "-I")                                                 // creates the chains that the outages use
	setLinkCut(k, "-D")
	pristine := networkState(k)
	runNode(k)
	must(t, k.awaitReady(t.Context()))
	pods := []*v1.Pod{
		k.create(backendPod(k, "bare-client", behind("bare-self"))),
		k.create(backendPod(k, "bare-local", behind("bare-local", "mixed"), func(p *v1.Pod) {
			p.Annotations = map[string]string{"kubernetes.io/ingress-bandwidth": "8M", "kubernetes.io/egress-bandwidth": "4M"}
			p.Spec.Containers[0].Ports = []v1.ContainerPort{{ContainerPort: backendPort, HostPort: hostPort}}
		})),
	}
	createService(k, "mixed", "mixed")
	client, local := k.hold(pods[0]), k.hold(pods[1])
	for _, step := range []struct {
		name string
		test func(k *tester, client, local *v1.Pod)
	}{
		{"pod addresses", testPodAddresses},
		{"egress", testEgress},
		{"hostPort", testHostPort},
		{"bandwidth", testBandwidth},
		{"ClusterIP", testClusterIP},
		{"headless Service", testHeadless},
		{"DNS and API server", testDNSAndAPIServer},
		{"connection semantics", testConnectionSemantics},
		{"local backends", testLocalBackends},
		{"metrics", func(k *tester, _, _ *v1.Pod) {
			awaitMetrics(k, func() string { return scrapeNode(k) }, networkSeries()...)
		}},
		{"outages", testOutages},
	} {
		t.Run(step.name, func(t *testing.T) { step.test(k.part(t), client.pod, local.pod) })
	}
	k.requireUnchanged(client)
	k.requireUnchanged(local)
	t.Run("reset", func(t *testing.T) { testHostReset(k.part(t), client.pod, pristine) })
}

func networkSeries() []string {
	return []string{
		`tombolo_network_flows{protocol="udp"}`, `tombolo_network_flows_total{protocol="tcp"}`, `tombolo_network_flows_total{protocol="udp"}`,
		`tombolo_network_bytes_total{direction="sent"}`, `tombolo_network_bytes_total{direction="received"}`,
		`tombolo_network_flow_resets_total{reason="reset"}`, `tombolo_network_dial_errors_total{reason="refused"}`,
		`tombolo_network_dns_queries_total{result="forwarded"}`,
	}
}

// testPodAddresses checks that pods get one address per family, from the block that the node's Lease claims.
func testPodAddresses(k *tester, client, local *v1.Pod) {
	if len(local.Status.PodIPs) != 2 {
		k.Fatalf("the pod has the addresses %v, want one per family", local.Status.PodIPs)
	}
	block := netip.PrefixFrom(netip.MustParseAddr(local.Status.PodIP), 24).Masked()
	if !testbed.TomboloPool().Contains(block.Addr()) || !block.Contains(netip.MustParseAddr(client.Status.PodIP)) {
		k.Errorf("the pods have the addresses %s and %s, want one /24 of %s", client.Status.PodIP, local.Status.PodIP, testbed.TomboloPool())
	}
	name := "tombolo-pod-cidr-" + strings.ReplaceAll(block.Addr().String(), ".", "-")
	lease, err := k.client().CoordinationV1().Leases(v1.NamespaceNodeLease).Get(k.Context(), name, metav1.GetOptions{})
	must(k.T, err)
	if owners := lease.OwnerReferences; len(owners) != 1 || owners[0].Kind != "Node" || owners[0].Name != k.name {
		k.Errorf("Lease %s has the owners %+v, want Node %s", name, owners, k.name)
	}
	for _, ip := range local.Status.PodIPs {
		awaitProbe(k, client, "name tcp "+endpoint(ip.IP, backendPort)+" 1", local.Name)
	}
}

func endpoint(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

func testEgress(k *tester, client, _ *v1.Pod) {
	awaitInternet(k, client, "www")
	awaitPage(k, client, "["+testbed.InternetServer6+"]")
}

const hostPort = 18080

// testHostPort connects from another machine, from the host itself, and from both pods.
func testHostPort(k *tester, client, local *v1.Pod) {
	address := endpoint(k.host.Address().String(), hostPort)
	for _, from := range []*testbed.Host{k.env.cluster.Host(nodes.Worker), k.host} {
		eventually(k.T, usual, "the hostPort from host "+from.Name(), func() error {
			got, err := from.Exec(k.Context(), k.mark("netprobe"), "name", "tcp", address, "1")
			if err == nil && got != local.Name+"\n" {
				err = fmt.Errorf("got %q, want %s", got, local.Name)
			}
			return err
		})
	}
	awaitProbe(k, client, "name tcp "+address+" 1", local.Name)
	awaitProbe(k, local, "name tcp "+address+" 1", local.Name)
}

// testBandwidth looks for the annotated rates in the router namespace, and sends data through them.
func testBandwidth(k *tester, client, local *v1.Pod) {
	for _, direction := range []string{"upload", "download"} {
		requireProbe(k, client, direction+" "+endpoint(local.Status.PodIP, backendPort)+" 200000")
	}
	limits, err := k.host.Exec(k.Context(), "nsenter", "--net=/run/tombolo/router", "tc", "qdisc", "show")
	must(k.T, err)
	for _, rate := range []string{"rate 8Mbit", "rate 4Mbit"} {
		if !strings.Contains(limits, rate) {
			k.Errorf("no qdisc has %s:\n%s", rate, limits)
		}
	}
}

func testClusterIP(k *tester, client, _ *v1.Pod) {
	createService(k, "sticky", "pair", func(s *v1.ServiceSpec) { s.SessionAffinity = v1.ServiceAffinityClientIP })
	createService(k, "ipv6", "single", func(s *v1.ServiceSpec) { s.IPFamilies = []v1.IPFamily{v1.IPv6Protocol} })
	for _, protocol := range []string{"tcp", "udp"} {
		awaitProbe(k, client, "name "+protocol+" pair:80"+spreadFlows, "remote-0 remote-1")
		awaitProbe(k, client, "name "+protocol+" ipv6:80 1", "remote-0")
	}
	// A Service with one endpoint would pass without affinity.
	k.kubectl("wait", "endpointslices", "-l", "kubernetes.io/service-name=sticky", "--for=jsonpath={.endpoints[1].conditions.ready}=true")
	awaitProbe(k, client, "connect sticky:80", "")
	if names := requireProbe(k, client, "name tcp sticky:80"+spreadFlows); len(strings.Fields(names)) != 1 {
		k.Errorf("with session affinity, one pod reached %s", names)
	}
}

func testHeadless(k *tester, client, _ *v1.Pod) {
	remote, err := k.client().CoreV1().Pods(k.namespace).Get(k.Context(), "remote-1", metav1.GetOptions{})
	must(k.T, err)
	createService(k, "headless", "pair", func(s *v1.ServiceSpec) { s.ClusterIP = v1.ClusterIPNone })
	eventually(k.T, usual, "the addresses of the headless Service", func() error {
		got, err := runProbe(k, client, "lookup udp headless")
		if addresses := strings.Fields(got); err == nil && (len(addresses) != 2 || !slices.Contains(addresses, remote.Status.PodIP)) {
			err = fmt.Errorf("got %s, want two addresses that include %s", got, remote.Status.PodIP)
		}
		return err
	})
	for _, protocol := range []string{"tcp", "udp"} {
		awaitProbe(k, client, "name "+protocol+" "+endpoint(remote.Status.PodIP, backendPort)+" 1", remote.Name)
	}
	awaitProbe(k, client, "name tcp "+endpoint(remote.Status.PodIP, unlistedPort)+" 1", remote.Name)
}

func testDNSAndAPIServer(k *tester, client, _ *v1.Pod) {
	resolvConf, err := execIn(k, client, "cat", "/etc/resolv.conf")
	must(k.T, err)
	if want := "nameserver " + nodes.ClusterDNS(k.env.cluster).String(); !strings.Contains(resolvConf, want) {
		k.Errorf("resolv.conf lacks %q:\n%s", want, resolvConf)
	}
	// No earlier query has cached this name.
	awaitProbe(k, client, "lookup tcp over-tcp", createService(k, "over-tcp", "single"))
	requireProbeFails(k, client, "lookup udp absent", "no such host")
	requireAPIAccess(k, client)
}

func testConnectionSemantics(k *tester, client, _ *v1.Pod) {
	awaitProbe(k, client, "name tcp single:80 1", "remote-0")
	for _, args := range []string{"upload single:80 3000000", "download single:80 3000000", "reset single:80"} {
		requireProbe(k, client, args)
	}
	// The API server allocates the lowest addresses of the Service CIDR only on request.
	noService := k.env.cluster.ServiceCIDR().Addr().Next().Next().String()
	for _, address := range []string{endpoint("single", closedPort), endpoint("single", unlistedPort), endpoint(noService, servicePort)} {
		requireProbeFails(k, client, "connect "+address, refused)
	}
}

func testLocalBackends(k *tester, client, local *v1.Pod) {
	createService(k, "bare-local", "bare-local")
	createService(k, "bare-self", "bare-self")
	awaitProbe(k, client, "name tcp mixed:80"+spreadFlows, local.Name+" remote-0")
	awaitProbe(k, client, "name tcp bare-self:80 1", client.Name)
	requireLocal(k, client, "bare-local", local.Name)
}

// requireLocal fails the test unless a Service reaches a backend on the host without opening a TCP flow on the link.
func requireLocal(k *tester, client *v1.Pod, service, backend string) {
	k.Helper()
	for _, protocol := range []string{"tcp", "udp"} {
		awaitProbe(k, client, "name "+protocol+" "+service+":80 1", backend)
	}
	const flows = `tombolo_network_flows_total{protocol="tcp"}`
	before := metricSum(k.T, scrapeNode(k), flows)
	requireProbe(k, client, "name tcp "+service+":80"+spreadFlows)
	if after := metricSum(k.T, scrapeNode(k), flows); after != before {
		k.Errorf("connections to a local backend raised %s from %v to %v", flows, before, after)
	}
}

// setLinkCut inserts (-I) or deletes (-D) rules that drop the link's packets. The host keeps its access to the internet.
func setLinkCut(k *tester, verb string) {
	k.Helper()
	inNetwork(k, fmt.Sprintf("iptables %[1]s INPUT -s %[2]s -j DROP; iptables %[1]s OUTPUT -d %[2]s -j DROP", verb, k.env.cluster.Address()))
}

// testOutages checks what works during each kind of outage, and that remote backends work after it.
func testOutages(k *tester, client, local *v1.Pod) {
	remote := "name tcp " + endpoint(clusterIP(k, "single"), servicePort) + " 1"
	for _, outage := range []struct {
		name       string
		begin, end func(*tester)
	}{
		{"node-killed", func(k *tester) { k.killNode(k.T) }, func(k *tester) { k.restartNode(k.T) }},
		{"host-killed", func(k *tester) { k.killHost(k.T) }, func(k *tester) { must(k.T, k.reviveHost(k.Context())) }},
		{"link-cut", func(k *tester) { setLinkCut(k, "-I") }, func(k *tester) { setLinkCut(k, "-D") }},
	} {
		k.Run(outage.name, func(t *testing.T) {
			k := k.part(t)
			// The pod uses the Service's name for the first time during the outage, so the response cannot come from a cache.
			awaitProbe(k, client, "name tcp "+endpoint(createService(k, outage.name, "bare-local"), servicePort)+" 1", local.Name)
			func() {
				begin := time.Now()
				outage.begin(k)
				defer outage.end(k)
				awaitProbe(k, client, "name tcp "+outage.name+":80 1", local.Name)
				awaitProbe(k, client, "name udp "+outage.name+":80 1", local.Name)
				awaitInternet(k, client, outage.name)
				t.Logf("local and internet names worked %.1f s into the outage", time.Since(begin).Seconds())
				awaitProbe(k, client, "name tcp mixed:80"+spreadFlows, local.Name)
				t.Logf("a Service with remote backends used only its local backend %.1f s into the outage", time.Since(begin).Seconds())
				requireProbeFails(k, client, remote, "dial tcp")
			}()
			ended := time.Now()
			awaitProbe(k, client, remote, "remote-0")
			t.Logf("new flows worked %.1f s after the outage", time.Since(ended).Seconds())
			awaitProbe(k, client, "name tcp mixed:80"+spreadFlows, local.Name+" remote-0")
		})
	}
}

// testHostReset checks that the command fails while pods run, and that --force restores the host's pristine network state.
func testHostReset(k *tester, client *v1.Pod, pristine string) {
	must(k.T, k.nodeProc.Stop(k.Context()))
	awaitNoHostProcess(k.T, k.site, usual)
	reset := func(flags ...string) (string, error) {
		// The command removes the ssh:// cache below $HOME, and hosts share /root with this machine.
		return k.host.Exec(k.Context(), "env", append([]string{
			"-u", "SUDO_USER", "HOME=" + k.TempDir(), k.env.binary, "host", "reset",
			"--containerd", k.host.ContainerdSocket(), "--root", k.rootDir(), "--pod-logs-dir", k.logsDir(),
		}, flags...)...)
	}
	if out, err := reset(); err == nil || !strings.Contains(err.Error(), "--force") {
		k.Errorf("reset with running pods: %q, %v; want an error that names --force", out, err)
	}
	awaitInternet(k, client, "after-refusal")

	for range 2 { // the command is idempotent
		_, err := reset("--force")
		must(k.T, err)
	}
	if pods, err := k.host.Crictl(k.Context(), "pods", "-q"); err != nil || pods != "" {
		k.Errorf("sandboxes after the reset: %q, %v", pods, err)
	}
	if _, err := os.Stat(k.rootDir()); !os.IsNotExist(err) {
		k.Errorf("the root directory after the reset: %v", err)
	}
	if left := tomboloProcesses(k); len(left) > 0 {
		k.Errorf("processes after the reset: %q", left)
	}
	if diff := cmp.Diff(pristine, networkState(k)); diff != "" {
		k.Errorf("the host's network (-pristine +after the reset):\n%s", diff)
	}
}

// testHostWithoutNetworkService upgrades a host from release 0.1 under a node that requests the cluster network.
func testHostWithoutNetworkService(t *testing.T, cluster *tester) {
	testbed.Long(t)
	old := requireRelease(t, "0.1")
	k := isolatedSite(t, cluster, "first", func(s *site) { s.hostBinary = old })
	runNode(k, "--cluster-network=on")
	awaitOffReason(k, 1, "upgrade")
	must(t, k.awaitReady(t.Context()))
	local := k.hold(k.create(backendPod(k, "first-local")))
	awaitInternet(k, local.pod, "www")

	k.switchHost(t, k.env.binary)
	awaitLog(t, k.nodeProc, "Cluster network is on")
	awaitProbe(k, local.pod, "connect "+endpoint(clusterIP(k, "single"), servicePort), "")
	k.requireUnchanged(local)
}

// testOwnersCNI turns the cluster network on under a running pod, on a host that has the bridge plugin.
func testOwnersCNI(t *testing.T, cluster *tester) {
	k := isolatedSite(t, cluster, "bridge", func(*site) {})
	conflist := func() string {
		out, err := k.host.Exec(t.Context(), "grep", "-r", "", k.host.CNIConfDir())
		must(t, err)
		return out
	}
	original, remote := conflist(), "connect "+endpoint(clusterIP(k, "single"), servicePort)

	runNode(k, "--cluster-network=off")
	awaitOffReason(k, 1, "off")
	must(t, k.awaitReady(t.Context()))
	local := k.hold(k.create(backendPod(k, "bridge-local", behind("bridge-local"))))
	awaitInternet(k, local.pod, "www")
	before := networkState(k)

	runNode(k, "--cluster-network=auto")
	awaitOffReason(k, 2, "CNI")
	requireProbeFails(k, local.pod, remote, "timeout")
	if diff := cmp.Diff(before, networkState(k)); diff != "" {
		t.Errorf("with auto, the host's network changed (-before +after):\n%s", diff)
	}

	runNode(k, "--cluster-network=on")
	awaitLog(t, k.nodeProc, "Cluster network is on")
	awaitProbe(k, local.pod, remote, "")
	createService(k, "bridge-local", "bridge-local")
	client := k.awaitPodReady(k.create(backendPod(k, "bridge-client")))
	if !k.host.PodCIDR().Contains(netip.MustParseAddr(client.Status.PodIP)) {
		t.Errorf("the pod has the address %s, want one of the owner's %s", client.Status.PodIP, k.host.PodCIDR())
	}
	awaitProbe(k, client, "name udp pair:80"+spreadFlows, "remote-0 remote-1")
	testConnectionSemantics(k, client, local.pod)
	requireAPIAccess(k, client)
	requireLocal(k, client, "bridge-local", local.pod.Name)
	awaitProbe(k, local.pod, "name tcp "+endpoint(clusterIP(k, "bridge-local"), servicePort)+" 1", local.pod.Name)
	awaitInternet(k, client, "www")
	awaitMetrics(k, k.hostMetrics, networkSeries()...)
	k.requireUnchanged(local)
	if diff := cmp.Diff(original, conflist()); diff != "" {
		t.Errorf("the owner's CNI configuration changed (-before +after):\n%s", diff)
	}
}

// awaitOffReason waits for the nth log line that reports that the cluster network is off, and checks its reason.
func awaitOffReason(k *tester, n int, text string) {
	k.Helper()
	const message = "Cluster network is off"
	awaitLogTimes(k.T, k.nodeProc, message, n)
	log, err := os.ReadFile(k.nodeProc.LogFile())
	must(k.T, err)
	line, _, _ := strings.Cut(strings.Split(string(log), message)[n], "\n")
	if !strings.Contains(line, "reason=") || !strings.Contains(line, text) {
		k.Errorf("the node logged %q, want a reason with %q", message+line, text)
	}
}

// testNetworkHostPolicy widens the policy of a bare host step by step. The host process has only the capabilities of its systemd unit.
func testNetworkHostPolicy(t *testing.T, cluster *tester) {
	file := filepath.Join(t.TempDir(), "policy.yaml")
	allow := func(network string) {
		must(t, os.WriteFile(file, fmt.Appendf(nil,
			"apiVersion: tombolo.dev/v1alpha1\nkind: HostPolicy\nallow: {hostPaths: [{path: %q}], network: {%s}}\n", cluster.dir, network), 0o600))
	}
	allow("")
	k := isolatedSite(t, cluster, "policed", func(s *site) {
		s.bare, s.hostArgs, s.hostWrapper = true, []string{"--policy", file}, unitCapabilities(t)
	})
	// A host that has legacy iptables rules also has the binary that created them, which the testbed hides on a bare host.
	_, err := k.host.Exec(t.Context(), "sh", "-ec", `umount "$(readlink -f /usr/sbin/iptables-legacy)"; iptables-legacy -P FORWARD DROP`)
	must(t, err)
	pristine := networkState(k)
	runNode(k)
	awaitWarning(k, "PodNetworkFailed", "installCNI")
	if diff := cmp.Diff(pristine, networkState(k)); diff != "" {
		t.Errorf("the policy allows nothing, but the host's network changed (-before +after):\n%s", diff)
	}

	allow("installCNI: true, capturedCIDRs: [192.168.0.0/24]")
	k.switchHost(t, k.env.binary)
	must(t, k.awaitReady(t.Context()))
	client := k.awaitPodReady(k.create(backendPod(k, "policed-client")))
	awaitInternet(k, client, "www")
	remote := "name tcp " + endpoint(clusterIP(k, "single"), servicePort) + " 1"
	requireProbeFails(k, client, remote, "timeout")

	allow(fmt.Sprintf("installCNI: true, capturedCIDRs: [%s]", k.env.cluster.ServiceCIDR()))
	k.switchHost(t, k.env.binary)
	awaitProbe(k, client, remote, "remote-0")
	t.Run("resumption over tls", func(t *testing.T) { testResumptionOverTLS(k.part(t), client) })
}

// awaitWarning waits for a Warning event of the node whose message contains text.
func awaitWarning(k *tester, reason, text string) {
	k.Helper()
	eventually(k.T, usual, fmt.Sprintf("event %s %q of the node", reason, text), func() error {
		list, err := k.client().CoreV1().Events(metav1.NamespaceAll).List(k.Context(), metav1.ListOptions{
			FieldSelector: "type=Warning,involvedObject.kind=Node,involvedObject.name=" + k.name + ",reason=" + reason,
		})
		if err == nil && !slices.ContainsFunc(list.Items, func(e v1.Event) bool { return strings.Contains(e.Message, text) }) {
			err = fmt.Errorf("the events are %+v", list.Items)
		}
		return err
	})
}
