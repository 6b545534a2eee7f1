// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// networkProbe tries the kernel features that TestDualStackPodNetworkSettings needs, in a temporary network namespace.
const networkProbe = `test -e /proc/net/if_inet6 && ip link add probe type ifb && tc qdisc add dev probe root tbf rate 1mbit burst 9k latency 9ms`

// resolved gives a host the files of systemd-resolved, whose own server pods do not reach.
const resolved = `rm -f /etc/resolv.conf; mkdir -p /run/systemd/resolve
printf 'search island.test\nnameserver 127.0.0.53\noptions edns0 trust-ad\n' > /etc/resolv.conf
printf 'search island.test\nnameserver 192.0.2.1\noptions timeout:1\n' > /run/systemd/resolve/resolv.conf`

// TestDualStackPodNetworkSettings on a host whose pods have addresses of both families.
func TestDualStackPodNetworkSettings(t *testing.T) {
	t.Parallel()
	node := framework.SharedEnvironment(t).NewNode(t)
	if out, err := exec.CommandContext(t.Context(), "unshare", "--net", "sh", "-c", networkProbe).CombinedOutput(); err != nil {
		t.Skipf("the kernel lacks IPv6, ifb or tbf: %v: %s", err, out)
	}
	node.DualStack = true
	node.NodeArgs = []string{"--cluster-dns=192.0.2.53", "--cluster-domain=cluster.test"}
	node.RemoveAfter(t)
	framework.Must(t, node.CreateHost(t.Context()))
	_, err := node.Host.Exec(t.Context(), "sh", "-c", resolved)
	framework.Must(t, err)
	framework.Must(t, node.StartNodeProcess())
	framework.Must(t, node.AwaitNodeReady(t.Context()))
	f := framework.NewFixture(t, node)
	t.Run("name servers", func(t *testing.T) { testNameServers(f.Subtest(t)) }) // its pods create the bridge
	t.Run("addresses", func(t *testing.T) { testBothFamilies(f.Subtest(t)) })
}

// testBothFamilies checks that a pod has both its addresses, responds on the second, and is limited to its annotated bandwidth. The host's
// gateway address in the second family must not become a node address.
func testBothFamilies(f *framework.Fixture) {
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("both", `echo "$PODS on $HOSTS" > /marks/told; cat /etc/hosts > /marks/hosts
		echo here > /tmp/page; exec httpd -f -p 8080 -h /tmp`, func(p *v1.Pod) {
		p.Annotations = map[string]string{"kubernetes.io/ingress-bandwidth": "8M", "kubernetes.io/egress-bandwidth": "4M"}
		p.Spec.Containers[0].Env = []v1.EnvVar{framework.EnvFromField("PODS", "status.podIPs"), framework.EnvFromField("HOSTS", "status.hostIPs")}
	})))
	var own, hosts []string
	for _, ip := range pod.Status.PodIPs {
		own = append(own, ip.IP)
	}
	for _, ip := range pod.Status.HostIPs {
		hosts = append(hosts, ip.IP)
	}
	if len(own) != 2 || !strings.HasPrefix(own[1], "fd00::") {
		f.Fatalf("the pod has the addresses %q", own)
	}
	if !slices.Equal(hosts, []string{f.OwnAddress()}) {
		f.Errorf("its host has the addresses %q, want %q only", hosts, f.OwnAddress())
	}
	f.AwaitMarkText("told", strings.Join(own, ",")+" on "+strings.Join(hosts, ",")+"\n", framework.Timeout)
	f.AwaitMarkText("hosts", own[0]+"\tboth\n"+own[1]+"\tboth\n", framework.Timeout)
	poll.Eventually(f.T, framework.Timeout, "a page at the second address", func() error {
		page, err := f.Host.Exec(f.Context(), "busybox", "wget", "-q", "-O", "-", "http://["+own[1]+"]:8080/page")
		if err == nil && page != "here\n" {
			err = fmt.Errorf("it is %q", page)
		}
		return err
	})
	limits, err := f.Host.Exec(f.Context(), "tc", "qdisc", "show")
	framework.Must(f.T, err)
	for _, rate := range []string{"rate 8Mbit", "rate 4Mbit"} {
		if !strings.Contains(limits, rate) {
			f.Errorf("no %s in:\n%s", rate, limits)
		}
	}
}

// testNameServers has a pod for each policy.
func testNameServers(f *framework.Fixture) {
	cluster := "search " + f.Namespace + ".svc.cluster.test svc.cluster.test cluster.test island.test\nnameserver 192.0.2.53\noptions ndots:5\n"
	value := "2"
	pods := map[*v1.Pod]string{}
	for _, tt := range []struct {
		name, want string
		policy     v1.DNSPolicy
		config     *v1.PodDNSConfig
		onHost     bool
	}{
		{name: "cluster", policy: v1.DNSClusterFirst, want: cluster},
		{name: "host", policy: v1.DNSClusterFirstWithHostNet, onHost: true, want: cluster},
		{name: "default", policy: v1.DNSDefault, want: "search island.test\nnameserver 192.0.2.1\noptions timeout:1\n"},
		{name: "fallback", policy: v1.DNSClusterFirst, onHost: true, want: "search island.test\nnameserver 192.0.2.1\noptions timeout:1\n"},
		{name: "none", policy: v1.DNSNone, want: "search own.test\nnameserver 192.0.2.7\noptions ndots:2 edns0\n", config: &v1.PodDNSConfig{
			Nameservers: []string{"192.0.2.7"}, Searches: []string{"own.test"}, Options: []v1.PodDNSConfigOption{{Name: "ndots", Value: &value}, {Name: "edns0"}},
		}},
	} {
		pods[f.CreatePod(f.NewPod(tt.name, "cat /etc/resolv.conf > /marks/"+tt.name, framework.WithRestartPolicy(v1.RestartPolicyNever), func(p *v1.Pod) {
			p.Spec.DNSPolicy, p.Spec.DNSConfig, p.Spec.HostNetwork = tt.policy, tt.config, tt.onHost
		}))] = tt.want
	}
	for pod, want := range pods {
		f.AwaitPhase(pod, v1.PodSucceeded)
		if got := f.ReadMark(pod.Name); got != want {
			f.Errorf("pod %s has\n%s\nwant\n%s", pod.Name, got, want)
		}
	}
}
