// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// spreadFlows is enough flows to reach both of two backends, except with a probability of 2^-19.
const spreadFlows = " 20"

// TestPodNetwork tests hosts that share no route with the cluster's pods and Services, against a kubelet node, kube-proxy and CoreDNS.
func TestPodNetwork(t *testing.T) {
	t.Parallel()
	testbed.RequireE2E(t)
	if out, err := exec.CommandContext(t.Context(), "unshare", "--net", "sh", "-c", networkProbe).CombinedOutput(); err != nil {
		t.Skipf("the kernel lacks IPv6, ifb or tbf: %v: %s", err, out)
	}
	f := testnet.StartCluster(t, testbed.Options{DualStack: true})
	for name, test := range map[string]func(*testing.T, *framework.Fixture){
		"bare host": testBareHost, "owner's CNI": testOwnersCNI, "host policy": testNetworkHostPolicy, "gateway": testGateway,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, f)
		})
	}
}

// testBareHost follows a host with only sshd, containerd and runc from its first pod to tombolo host reset.
func testBareHost(t *testing.T, cluster *framework.Fixture) {
	f := testnet.CreateIsolatedHost(t, cluster, "bare", func(node *framework.Node) { node.Bare, node.SSHUser = true, testbed.SSHUser })
	testnet.InNetwork(f, "iptables -P FORWARD DROP; ip6tables -P FORWARD DROP") // as Docker does
	testnet.SetLinkCut(f, "-I")                                                 // creates the chains that the outages use
	testnet.SetLinkCut(f, "-D")
	pristine := testnet.NetworkState(f)
	testnet.RunNode(f)
	framework.Must(t, f.AwaitNodeReady(t.Context()))
	pods := []*v1.Pod{
		f.CreatePod(testnet.BackendPod(f, "bare-client", testnet.InGroups("bare-self"))),
		f.CreatePod(testnet.BackendPod(f, "bare-local", testnet.InGroups("bare-local", "mixed"), func(p *v1.Pod) {
			p.Annotations = map[string]string{"kubernetes.io/ingress-bandwidth": "8M", "kubernetes.io/egress-bandwidth": "4M"}
			p.Spec.Containers[0].Ports = []v1.ContainerPort{{ContainerPort: testnet.BackendPort, HostPort: testnet.HostPort}}
		})),
	}
	testnet.CreateService(f, "mixed", "mixed")
	client, local := f.SnapshotPod(pods[0]), f.SnapshotPod(pods[1])
	for _, step := range []struct {
		name string
		test func(f *framework.Fixture, client, local *v1.Pod)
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
		{"metrics", func(f *framework.Fixture, _, _ *v1.Pod) {
			framework.AwaitMetrics(f, func() string { return framework.ScrapeNode(f) }, networkSeries()...)
		}},
		{"outages", testOutages},
	} {
		t.Run(step.name, func(t *testing.T) { step.test(f.Subtest(t), client.Pod, local.Pod) })
	}
	f.RequireUnchanged(client)
	f.RequireUnchanged(local)
	t.Run("reset", func(t *testing.T) { testHostReset(f.Subtest(t), client.Pod, pristine) })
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
func testPodAddresses(f *framework.Fixture, client, local *v1.Pod) {
	if len(local.Status.PodIPs) != 2 {
		f.Fatalf("the pod has the addresses %v, want one per family", local.Status.PodIPs)
	}
	block := netip.PrefixFrom(netip.MustParseAddr(local.Status.PodIP), 24).Masked()
	if !testbed.TomboloPool().Contains(block.Addr()) || !block.Contains(netip.MustParseAddr(client.Status.PodIP)) {
		f.Errorf("the pods have the addresses %s and %s, want one /24 of %s", client.Status.PodIP, local.Status.PodIP, testbed.TomboloPool())
	}
	name := "tombolo-pod-cidr-" + strings.ReplaceAll(block.Addr().String(), ".", "-")
	lease, err := f.Client().CoordinationV1().Leases(v1.NamespaceNodeLease).Get(f.Context(), name, metav1.GetOptions{})
	framework.Must(f.T, err)
	if owners := lease.OwnerReferences; len(owners) != 1 || owners[0].Kind != "Node" || owners[0].Name != f.NodeName {
		f.Errorf("Lease %s has the owners %+v, want Node %s", name, owners, f.NodeName)
	}
	for _, ip := range local.Status.PodIPs {
		testnet.AwaitProbe(f, client, "name tcp "+testnet.Address(ip.IP, testnet.BackendPort)+" 1", local.Name)
	}
}

func testEgress(f *framework.Fixture, client, _ *v1.Pod) {
	testnet.AwaitInternet(f, client, "www")
	testnet.AwaitPage(f, client, "["+testbed.InternetServer6+"]")
}

// testHostPort connects from another machine, from the host itself, and from both pods.
func testHostPort(f *framework.Fixture, client, local *v1.Pod) {
	address := testnet.Address(f.Host.Address().String(), testnet.HostPort)
	for _, from := range []*testbed.Host{f.Env.Cluster.Host(nodes.Worker), f.Host} {
		poll.Eventually(f.T, framework.Timeout, "the hostPort from host "+from.Name(), func() error {
			got, err := from.Exec(f.Context(), f.MarkPath("netprobe"), "name", "tcp", address, "1")
			if err == nil && got != local.Name+"\n" {
				err = fmt.Errorf("got %q, want %s", got, local.Name)
			}
			return err
		})
	}
	testnet.AwaitProbe(f, client, "name tcp "+address+" 1", local.Name)
	testnet.AwaitProbe(f, local, "name tcp "+address+" 1", local.Name)
}

// testBandwidth looks for the annotated rates in the router namespace, and sends data through them.
func testBandwidth(f *framework.Fixture, client, local *v1.Pod) {
	for _, direction := range []string{"upload", "download"} {
		testnet.RequireProbe(f, client, direction+" "+testnet.Address(local.Status.PodIP, testnet.BackendPort)+" 200000")
	}
	limits, err := f.Host.Exec(f.Context(), "nsenter", "--net=/run/tombolo/router", "tc", "qdisc", "show")
	framework.Must(f.T, err)
	for _, rate := range []string{"rate 8Mbit", "rate 4Mbit"} {
		if !strings.Contains(limits, rate) {
			f.Errorf("no qdisc has %s:\n%s", rate, limits)
		}
	}
}

func testClusterIP(f *framework.Fixture, client, _ *v1.Pod) {
	testnet.CreateService(f, "sticky", "pair", func(s *v1.ServiceSpec) { s.SessionAffinity = v1.ServiceAffinityClientIP })
	testnet.CreateService(f, "ipv6", "single", func(s *v1.ServiceSpec) { s.IPFamilies = []v1.IPFamily{v1.IPv6Protocol} })
	for _, protocol := range []string{"tcp", "udp"} {
		testnet.AwaitProbe(f, client, "name "+protocol+" pair:80"+spreadFlows, "remote-0 remote-1")
		testnet.AwaitProbe(f, client, "name "+protocol+" ipv6:80 1", "remote-0")
	}
	// A Service with one endpoint would pass without affinity.
	f.Kubectl("wait", "endpointslices", "-l", "kubernetes.io/service-name=sticky", "--for=jsonpath={.endpoints[1].conditions.ready}=true")
	testnet.AwaitProbe(f, client, "connect sticky:80", "")
	if names := testnet.RequireProbe(f, client, "name tcp sticky:80"+spreadFlows); len(strings.Fields(names)) != 1 {
		f.Errorf("with session affinity, one pod reached %s", names)
	}
}

func testHeadless(f *framework.Fixture, client, _ *v1.Pod) {
	remote, err := f.Client().CoreV1().Pods(f.Namespace).Get(f.Context(), "remote-1", metav1.GetOptions{})
	framework.Must(f.T, err)
	testnet.CreateService(f, "headless", "pair", func(s *v1.ServiceSpec) { s.ClusterIP = v1.ClusterIPNone })
	poll.Eventually(f.T, framework.Timeout, "the addresses of the headless Service", func() error {
		got, err := testnet.RunProbe(f, client, "lookup udp headless")
		if addresses := strings.Fields(got); err == nil && (len(addresses) != 2 || !slices.Contains(addresses, remote.Status.PodIP)) {
			err = fmt.Errorf("got %s, want two addresses that include %s", got, remote.Status.PodIP)
		}
		return err
	})
	for _, protocol := range []string{"tcp", "udp"} {
		testnet.AwaitProbe(f, client, "name "+protocol+" "+testnet.Address(remote.Status.PodIP, testnet.BackendPort)+" 1", remote.Name)
	}
	testnet.AwaitProbe(f, client, "name tcp "+testnet.Address(remote.Status.PodIP, unlistedPort)+" 1", remote.Name)
}

func testDNSAndAPIServer(f *framework.Fixture, client, _ *v1.Pod) {
	resolvConf, err := testnet.ExecIn(f, client, "cat", "/etc/resolv.conf")
	framework.Must(f.T, err)
	if want := "nameserver " + nodes.ClusterDNS(f.Env.Cluster).String(); !strings.Contains(resolvConf, want) {
		f.Errorf("resolv.conf lacks %q:\n%s", want, resolvConf)
	}
	// No earlier query has cached this name.
	testnet.AwaitProbe(f, client, "lookup tcp over-tcp", testnet.CreateService(f, "over-tcp", "single"))
	testnet.RequireProbeFails(f, client, "lookup udp absent", "no such host")
	testnet.RequireAPIAccess(f, client)
}

func testConnectionSemantics(f *framework.Fixture, client, _ *v1.Pod) {
	testnet.AwaitProbe(f, client, "name tcp single:80 1", "remote-0")
	for _, args := range []string{"upload single:80 3000000", "download single:80 3000000", "reset single:80"} {
		testnet.RequireProbe(f, client, args)
	}
	// The API server allocates the lowest addresses of the Service CIDR only on request.
	noService := f.Env.Cluster.ServiceCIDR().Addr().Next().Next().String()
	for _, address := range []string{testnet.Address("single", testnet.ClosedPort), testnet.Address("single", unlistedPort), testnet.Address(noService, testnet.ServicePort)} {
		testnet.RequireProbeFails(f, client, "connect "+address, testnet.ConnectionRefused)
	}
}

func testLocalBackends(f *framework.Fixture, client, local *v1.Pod) {
	testnet.CreateService(f, "bare-local", "bare-local")
	testnet.CreateService(f, "bare-self", "bare-self")
	testnet.AwaitProbe(f, client, "name tcp mixed:80"+spreadFlows, local.Name+" remote-0")
	testnet.AwaitProbe(f, client, "name tcp bare-self:80 1", client.Name)
	requireLocal(f, client, "bare-local", local.Name)
}

// requireLocal fails the test unless a Service reaches a backend on the host without opening a TCP flow on the link.
func requireLocal(f *framework.Fixture, client *v1.Pod, service, backend string) {
	f.Helper()
	for _, protocol := range []string{"tcp", "udp"} {
		testnet.AwaitProbe(f, client, "name "+protocol+" "+service+":80 1", backend)
	}
	const flows = `tombolo_network_flows_total{protocol="tcp"}`
	before := framework.MetricSum(f.T, framework.ScrapeNode(f), flows)
	testnet.RequireProbe(f, client, "name tcp "+service+":80"+spreadFlows)
	if after := framework.MetricSum(f.T, framework.ScrapeNode(f), flows); after != before {
		f.Errorf("connections to a local backend raised %s from %v to %v", flows, before, after)
	}
}

// testOutages checks what works during each kind of outage, and that remote backends work after it.
func testOutages(f *framework.Fixture, client, local *v1.Pod) {
	remote := "name tcp " + testnet.Address(testnet.ClusterIP(f, "single"), testnet.ServicePort) + " 1"
	for _, outage := range []struct {
		name       string
		begin, end func(*framework.Fixture)
	}{
		{"node-killed", func(f *framework.Fixture) { f.KillNodeProcess(f.T) }, func(f *framework.Fixture) { f.RestartNodeProcess(f.T) }},
		{"host-killed", func(f *framework.Fixture) { f.KillHostProcess(f.T) }, func(f *framework.Fixture) { framework.Must(f.T, f.RestartHostProcess(f.Context())) }},
		{"link-cut", func(f *framework.Fixture) { testnet.SetLinkCut(f, "-I") }, func(f *framework.Fixture) { testnet.SetLinkCut(f, "-D") }},
	} {
		f.Run(outage.name, func(t *testing.T) {
			f := f.Subtest(t)
			// The pod uses the Service's name for the first time during the outage, so the response cannot come from a cache.
			testnet.AwaitProbe(f, client, "name tcp "+testnet.Address(testnet.CreateService(f, outage.name, "bare-local"), testnet.ServicePort)+" 1", local.Name)
			func() {
				begin := time.Now()
				outage.begin(f)
				defer outage.end(f)
				testnet.AwaitProbe(f, client, "name tcp "+outage.name+":80 1", local.Name)
				testnet.AwaitProbe(f, client, "name udp "+outage.name+":80 1", local.Name)
				testnet.AwaitInternet(f, client, outage.name)
				t.Logf("local and internet names worked %.1f s into the outage", time.Since(begin).Seconds())
				testnet.AwaitProbe(f, client, "name tcp mixed:80"+spreadFlows, local.Name)
				t.Logf("a Service with remote backends used only its local backend %.1f s into the outage", time.Since(begin).Seconds())
				testnet.RequireProbeFails(f, client, remote, "dial tcp")
			}()
			ended := time.Now()
			testnet.AwaitProbe(f, client, remote, "remote-0")
			t.Logf("new flows worked %.1f s after the outage", time.Since(ended).Seconds())
			testnet.AwaitProbe(f, client, "name tcp mixed:80"+spreadFlows, local.Name+" remote-0")
		})
	}
}

// testHostReset checks that the command fails while pods run, and that --force restores the host's pristine network state.
func testHostReset(f *framework.Fixture, client *v1.Pod, pristine string) {
	// Otherwise, their absence after the reset would prove nothing.
	poll.Until(f.T, framework.Timeout, "Tombolo's processes are visible on the host", func() bool { return len(tomboloProcesses(f)) > 0 })
	framework.Must(f.T, f.NodeProcess.Stop(f.Context()))
	framework.AwaitNoHostProcess(f.T, f.Node, framework.Timeout)
	reset := func(flags ...string) (string, error) {
		// The command removes the ssh:// cache below $HOME, and hosts share /root with this machine.
		return f.Host.Exec(f.Context(), "env", append([]string{
			"-u", "SUDO_USER", "HOME=" + f.TempDir(), f.Env.Binary, "host", "reset",
			"--containerd", f.Host.ContainerdSocket(), "--root", f.RootDir(), "--pod-logs-dir", f.LogsDir(),
		}, flags...)...)
	}
	if out, err := reset(); err == nil || !strings.Contains(err.Error(), "--force") {
		f.Errorf("reset with running pods: %q, %v; want an error that names --force", out, err)
	}
	testnet.AwaitInternet(f, client, "after-refusal")

	for range 2 { // the command is idempotent
		_, err := reset("--force")
		framework.Must(f.T, err)
	}
	if pods, err := f.Host.Crictl(f.Context(), "pods", "-q"); err != nil || pods != "" {
		f.Errorf("sandboxes after the reset: %q, %v", pods, err)
	}
	if _, err := os.Stat(f.RootDir()); !os.IsNotExist(err) {
		f.Errorf("the root directory after the reset: %v", err)
	}
	if left := tomboloProcesses(f); len(left) > 0 {
		f.Errorf("processes after the reset: %q", left)
	}
	if diff := cmp.Diff(pristine, testnet.NetworkState(f)); diff != "" {
		f.Errorf("the host's network (-pristine +after the reset):\n%s", diff)
	}
}

// testOwnersCNI turns the cluster network on under a running pod, on a host that has the bridge plugin.
func testOwnersCNI(t *testing.T, cluster *framework.Fixture) {
	f := testnet.CreateIsolatedHost(t, cluster, "bridge", func(*framework.Node) {})
	conflist := func() string {
		out, err := f.Host.Exec(t.Context(), "grep", "-r", "", f.Host.CNIConfDir())
		framework.Must(t, err)
		return out
	}
	original, remote := conflist(), "connect "+testnet.Address(testnet.ClusterIP(f, "single"), testnet.ServicePort)

	testnet.RunNode(f, "--cluster-network=off")
	awaitOffReason(f, 1, "off")
	framework.Must(t, f.AwaitNodeReady(t.Context()))
	local := f.SnapshotPod(f.CreatePod(testnet.BackendPod(f, "bridge-local", testnet.InGroups("bridge-local"))))
	testnet.AwaitInternet(f, local.Pod, "www")
	before := testnet.NetworkState(f)

	testnet.RunNode(f, "--cluster-network=auto")
	awaitOffReason(f, 2, "CNI")
	testnet.RequireProbeFails(f, local.Pod, remote, "timeout")
	if diff := cmp.Diff(before, testnet.NetworkState(f)); diff != "" {
		t.Errorf("with auto, the host's network changed (-before +after):\n%s", diff)
	}

	testnet.RunNode(f, "--cluster-network=on")
	framework.AwaitLog(t, f.NodeProcess, "Cluster network is on")
	testnet.AwaitProbe(f, local.Pod, remote, "")
	testnet.CreateService(f, "bridge-local", "bridge-local")
	client := f.AwaitPodReady(f.CreatePod(testnet.BackendPod(f, "bridge-client")))
	if !f.Host.PodCIDR().Contains(netip.MustParseAddr(client.Status.PodIP)) {
		t.Errorf("the pod has the address %s, want one of the owner's %s", client.Status.PodIP, f.Host.PodCIDR())
	}
	testnet.AwaitProbe(f, client, "name udp pair:80"+spreadFlows, "remote-0 remote-1")
	testConnectionSemantics(f, client, local.Pod)
	testnet.RequireAPIAccess(f, client)
	requireLocal(f, client, "bridge-local", local.Pod.Name)
	testnet.AwaitProbe(f, local.Pod, "name tcp "+testnet.Address(testnet.ClusterIP(f, "bridge-local"), testnet.ServicePort)+" 1", local.Pod.Name)
	testnet.AwaitInternet(f, client, "www")
	framework.AwaitMetrics(f, f.HostMetrics, networkSeries()...)
	f.RequireUnchanged(local)
	if diff := cmp.Diff(original, conflist()); diff != "" {
		t.Errorf("the owner's CNI configuration changed (-before +after):\n%s", diff)
	}
}

// awaitOffReason waits for the nth log line that reports that the cluster network is off, and checks its reason.
func awaitOffReason(f *framework.Fixture, n int, text string) {
	f.Helper()
	const message = "Cluster network is off"
	framework.AwaitLogTimes(f.T, f.NodeProcess, message, n)
	log, err := os.ReadFile(f.NodeProcess.LogFile())
	framework.Must(f.T, err)
	line, _, _ := strings.Cut(strings.Split(string(log), message)[n], "\n")
	if !strings.Contains(line, "reason=") || !strings.Contains(line, text) {
		f.Errorf("the node logged %q, want a reason with %q", message+line, text)
	}
}

// testNetworkHostPolicy widens the policy of a bare host step by step. The host process has only the capabilities of its systemd unit.
func testNetworkHostPolicy(t *testing.T, cluster *framework.Fixture) {
	file := filepath.Join(t.TempDir(), "policy.yaml")
	allow := func(network string) {
		framework.Must(t, os.WriteFile(file, fmt.Appendf(nil,
			"apiVersion: tombolo.dev/v1alpha1\nkind: HostPolicy\nallow: {hostPaths: [{path: %q}], network: {%s}}\n", cluster.MarkDir, network), 0o600))
	}
	allow("")
	f := testnet.CreateIsolatedHost(t, cluster, "policed", func(node *framework.Node) {
		node.Bare, node.HostArgs, node.HostWrapper = true, []string{"--policy", file}, framework.UnitCapabilities(t)
	})
	// A host that has legacy iptables rules also has the binary that created them, which the testbed hides on a bare host.
	_, err := f.Host.Exec(t.Context(), "sh", "-ec", `umount "$(readlink -f /usr/sbin/iptables-legacy)"; iptables-legacy -P FORWARD DROP`)
	framework.Must(t, err)
	pristine := testnet.NetworkState(f)
	testnet.RunNode(f)
	awaitWarning(f, "PodNetworkFailed", "installCNI")
	if diff := cmp.Diff(pristine, testnet.NetworkState(f)); diff != "" {
		t.Errorf("the policy allows nothing, but the host's network changed (-before +after):\n%s", diff)
	}

	allow("installCNI: true, capturedCIDRs: [192.168.0.0/24]")
	f.SwitchHostBinary(t, f.Env.Binary)
	framework.Must(t, f.AwaitNodeReady(t.Context()))
	client := f.AwaitPodReady(f.CreatePod(testnet.BackendPod(f, "policed-client")))
	testnet.AwaitInternet(f, client, "www")
	remote := "name tcp " + testnet.Address(testnet.ClusterIP(f, "single"), testnet.ServicePort) + " 1"
	testnet.RequireProbeFails(f, client, remote, "timeout")

	allow(fmt.Sprintf("installCNI: true, capturedCIDRs: [%s]", f.Env.Cluster.ServiceCIDR()))
	f.SwitchHostBinary(t, f.Env.Binary)
	testnet.AwaitProbe(f, client, remote, "remote-0")
	t.Run("resumption over tls", func(t *testing.T) { testResumptionOverTLS(f.Subtest(t), client) })
}

// awaitWarning waits for a Warning event of the node whose message contains text.
func awaitWarning(f *framework.Fixture, reason, text string) {
	f.Helper()
	poll.Eventually(f.T, framework.Timeout, fmt.Sprintf("event %s %q of the node", reason, text), func() error {
		list, err := f.Client().CoreV1().Events(metav1.NamespaceAll).List(f.Context(), metav1.ListOptions{
			FieldSelector: "type=Warning,involvedObject.kind=Node,involvedObject.name=" + f.NodeName + ",reason=" + reason,
		})
		if err == nil && !slices.ContainsFunc(list.Items, func(e v1.Event) bool { return strings.Contains(e.Message, text) }) {
			err = fmt.Errorf("the events are %+v", list.Items)
		}
		return err
	})
}

// unlistedPort is a port of netprobe serve that no Service lists.
const unlistedPort = 8081

// tomboloProcesses returns the command lines of Tombolo's processes on the host.
func tomboloProcesses(f *framework.Fixture) []string {
	f.Helper()
	own, err := f.Host.Exec(f.Context(), "readlink", "/proc/self/ns/uts")
	framework.Must(f.T, err)
	dirs, err := filepath.Glob("/proc/[0-9]*")
	framework.Must(f.T, err)
	var found []string
	for _, dir := range dirs {
		// Both reads fail for a process that has exited.
		uts, _ := os.Readlink(filepath.Join(dir, "ns", "uts"))
		line, _ := os.ReadFile(filepath.Join(dir, "cmdline"))
		args := strings.Split(string(line), "\x00")
		if uts == strings.TrimSpace(own) && strings.HasPrefix(filepath.Base(args[0]), "tombolo") {
			found = append(found, strings.Join(args, " "))
		}
	}
	return found
}
