// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"time"

	v1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// Worker is the name of the kubelet node of the cluster network.
const Worker = "worker"

const (
	dnsService = "kube-dns"
	dnsUser    = "coredns"
)

// corefile is formatted with the listen address and the path of a kubeconfig.
const corefile = `. {
	bind %s
	errors
	log
	kubernetes cluster.local in-addr.arpa ip6.arpa {
		kubeconfig %s
		pods insecure
		ttl 30
	}
	forward . ` + testbed.InternetResolver + `
}
`

// ClusterDNS is the ClusterIP of the Service kube-dns. As with kubeadm, it is the tenth address of the Service CIDR.
func ClusterDNS(cluster *testbed.Cluster) netip.Addr {
	address := cluster.ServiceCIDR().Addr()
	for range 10 {
		address = address.Next()
	}
	return address
}

// StartClusterNetwork adds the host [Worker] with a kubelet, kube-proxy, and CoreDNS behind the kube-system Service kube-dns. It
// returns when the node is Ready and the Service resolves names on that host. The node's pods have the cluster's IP families.
// args are additional flags of the kubelet.
func StartClusterNetwork(ctx context.Context, cluster *testbed.Cluster, args ...string) (*Node, error) {
	return startWorker(ctx, cluster, testbed.HostOptions{Internet: true, DualStack: cluster.HasIPv6()}, args...)
}

func startWorker(ctx context.Context, cluster *testbed.Cluster, opts testbed.HostOptions, args ...string) (*Node, error) {
	host, err := cluster.AddHost(ctx, Worker, opts)
	if err != nil {
		return nil, err
	}
	dns, err := startCoreDNS(ctx, cluster, host)
	if err != nil {
		return nil, fmt.Errorf("starting CoreDNS: %w", err)
	}
	n, err := Start(ctx, cluster, host, Kubelet, "", append(args, "--cluster-dns="+ClusterDNS(cluster).String())...)
	if err != nil {
		return nil, err
	}
	// kube-proxy starts last, because it backs off while its Node does not exist.
	proxy, err := StartKubeProxy(ctx, cluster, host)
	if err != nil {
		return nil, fmt.Errorf("starting kube-proxy: %w", err)
	}
	n.Processes = append(n.Processes, dns, proxy)
	if err := awaitClusterDNS(ctx, cluster, host); err != nil {
		return nil, fmt.Errorf("%w; log %s:\n%s\nlog %s:\n%s", err, proxy.LogFile(), proxy.LogTail(10), dns.LogFile(), dns.LogTail(10))
	}
	return n, nil
}

// awaitClusterDNS waits until the Service kube-dns resolves names on a host.
func awaitClusterDNS(ctx context.Context, cluster *testbed.Cluster, host *testbed.Host) error {
	recordType := "a"
	if ClusterDNS(cluster).Is6() {
		recordType = "aaaa"
	}
	var last error
	if wait.PollUntilContextTimeout(ctx, pollInterval, readyTimeout, true, func(ctx context.Context) (bool, error) {
		// A query that is sent before kube-proxy has programmed its rules gets no response.
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		_, last = host.Exec(ctx, "busybox", "nslookup", "-type="+recordType, "kubernetes.default.svc.cluster.local", ClusterDNS(cluster).String())
		return last == nil, nil
	}) != nil {
		return fmt.Errorf("waiting for cluster DNS: %w", last)
	}
	return nil
}

// AuthorizeClusterNetwork lets a node's own identity read what NetworkPolicy and the cluster network need. That identity cannot claim a pod
// CIDR, so the node also needs --pod-cidr.
func AuthorizeClusterNetwork(ctx context.Context, cluster *testbed.Cluster, node string) error {
	return authorize(ctx, cluster, "system:node:"+node, readRule(v1.GroupName, "namespaces", "pods"),
		readRule(discoveryv1.GroupName, "endpointslices"), readRule(networkingv1.GroupName, "networkpolicies", "servicecidrs"))
}

func readRule(group string, resources ...string) rbacv1.PolicyRule {
	return rbacv1.PolicyRule{APIGroups: []string{group}, Resources: resources, Verbs: []string{"list", "watch"}}
}

// proxyModeVariable names the mode of every kube-proxy, such as nftables.
const proxyModeVariable = "TOMBOLO_E2E_PROXY_MODE"

// StartKubeProxy lets the pods of a host with the bridge plugin reach Services. The host's Node must exist. args override the default
// flags.
func StartKubeProxy(ctx context.Context, cluster *testbed.Cluster, host *testbed.Host, args ...string) (*testbed.Process, error) {
	kubeconfig, err := cluster.UserKubeconfig("system:kube-proxy")
	if err != nil {
		return nil, err
	}
	cmd := host.Command(context.WithoutCancel(ctx), "kube-proxy",
		"--kubeconfig="+kubeconfig, "--hostname-override="+host.Name(), "--proxy-mode="+cmp.Or(os.Getenv(proxyModeVariable), "iptables"),
		// The size of the conntrack table is a setting of the whole machine.
		"--conntrack-max-per-core=0", "--oom-score-adj=0", "--v=2")
	cmd.Args = append(cmd.Args, args...)
	return host.Run("kube-proxy", cmd)
}

// startCoreDNS runs CoreDNS as a process on the host, which saves an image and a pod start.
func startCoreDNS(ctx context.Context, cluster *testbed.Cluster, host *testbed.Host) (*testbed.Process, error) {
	if err := errors.Join(
		authorize(ctx, cluster, dnsUser, readRule(v1.GroupName, "services", "namespaces", "pods"), readRule(discoveryv1.GroupName, "endpointslices")),
		createDNSService(ctx, cluster, host),
	); err != nil {
		return nil, err
	}
	kubeconfig, err := cluster.UserKubeconfig(dnsUser)
	if err != nil {
		return nil, err
	}
	file := filepath.Join(host.Dir(), "Corefile")
	if err := os.WriteFile(file, fmt.Appendf(nil, corefile, host.NodeAddresses()[0], kubeconfig), 0o644); err != nil {
		return nil, err
	}
	return host.Run("coredns", host.Command(context.WithoutCancel(ctx), "coredns", "-conf", file))
}

// authorize grants permissions to a user in all namespaces.
func authorize(ctx context.Context, cluster *testbed.Cluster, user string, rules ...rbacv1.PolicyRule) error {
	rbac, meta := cluster.Client().RbacV1(), metav1.ObjectMeta{Name: "tombolo-testbed:" + user}
	_, err := rbac.ClusterRoles().Create(ctx, &rbacv1.ClusterRole{ObjectMeta: meta, Rules: rules}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	_, err = rbac.ClusterRoleBindings().Create(ctx, &rbacv1.ClusterRoleBinding{
		ObjectMeta: meta,
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: meta.Name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
	}, metav1.CreateOptions{})
	return err
}

// createDNSService creates the Service kube-dns with a single endpoint.
func createDNSService(ctx context.Context, cluster *testbed.Cluster, endpoint *testbed.Host) error {
	service := &v1.Service{
		Name: dnsService, Labels: map[string]string{"k8s-app": dnsService},
		Spec: v1.ServiceSpec{ClusterIP: ClusterDNS(cluster).String(), Ports: []v1.ServicePort{
			{Name: "dns", Port: 53, Protocol: v1.ProtocolUDP}, {Name: "dns-tcp", Port: 53, Protocol: v1.ProtocolTCP},
		}},
	}
	address, addressType := endpoint.NodeAddresses()[0], discoveryv1.AddressTypeIPv4
	if address.Is6() {
		addressType = discoveryv1.AddressTypeIPv6
	}
	slice := &discoveryv1.EndpointSlice{
		Name: dnsService, Labels: map[string]string{discoveryv1.LabelServiceName: dnsService},
		AddressType: addressType,
		Endpoints: []discoveryv1.Endpoint{{
			Addresses:  []string{address.String()},
			NodeName:   ptr.To(endpoint.Name()),
			Conditions: discoveryv1.EndpointConditions{Ready: ptr.To(true)},
		}},
	}
	for _, p := range service.Spec.Ports {
		slice.Ports = append(slice.Ports, discoveryv1.EndpointPort{Name: &p.Name, Port: &p.Port, Protocol: &p.Protocol})
	}
	if _, err := cluster.Client().CoreV1().Services(metav1.NamespaceSystem).Create(ctx, service, metav1.CreateOptions{}); err != nil {
		return err
	}
	_, err := cluster.Client().DiscoveryV1().EndpointSlices(metav1.NamespaceSystem).Create(ctx, slice, metav1.CreateOptions{})
	return err
}
