// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"golang.org/x/sync/errgroup"
	coordinationv1 "k8s.io/api/coordination/v1"
	v1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	gatewayName    = "tombolo-gateway"
	gatewayAccount = metav1.NamespaceSystem + "/" + gatewayName
	// gatewayStatus is on the worker's loopback interface.
	gatewayStatus = "127.0.0.1:8471"
)

// GatewayFlags returns the flags with which a node uses the gateway of [StartGateway] in both directions.
func GatewayFlags() []string {
	return []string{"--preserve-source-ip", "--gateway-service-account=" + gatewayAccount}
}

// fullProfile holds the network flags that the chart's "profile: full" sets.
var fullProfile = []string{
	"--pod-to-pod", "--direct-endpoints", "--network-policy", "--preserve-source-ip", "--host-network-routes", "--host-network-inbound",
	"--gateway-service-account=" + gatewayAccount,
}

// PairOptions configure [StartPair].
type PairOptions struct {
	// Kind is Kubelet or TomboloTLS.
	Kind Kind
	// Binary is tombolo.
	Binary string
	// Registry is as in [testbed.HostOptions].
	Registry string
	// Plugins are the plugin images that both hosts get.
	Plugins []string
	// Site puts Tombolo's two hosts into one site; see [DirectConnections].
	Site bool
	// Cilium gives the cluster the ordinary nodes of [StartCilium], in its default mode.
	Cilium bool
}

// StartPair starts the cluster network and the nodes node-1 and node-2, whose pods can reach every pod and Service. It cordons
// [Worker], so all pods run on the pair. The API server reaches Services through the worker's kube-proxy.
//
// Kubelets get kube-proxy and routes to each other's pods. Tombolo's hosts are bare and isolated, and the worker runs a gateway.
func StartPair(ctx context.Context, cluster *testbed.Cluster, o PairOptions) error {
	if o.Kind != Kubelet && o.Kind != TomboloTLS {
		return fmt.Errorf("starting a pair of kind %q: must be %s or %s", o.Kind, Kubelet, TomboloTLS)
	}
	hosts := make([]*testbed.Host, 2)
	var group errgroup.Group
	if o.Cilium { // the pod CIDRs of its nodes must be adjacent
		if _, err := StartCilium(ctx, cluster, CiliumDefault); err != nil {
			return err
		}
	} else {
		group.Go(func() error {
			_, err := startWorker(ctx, cluster, testbed.HostOptions{Internet: true, WithoutImages: true})
			return err
		})
	}
	for i := range hosts {
		group.Go(func() (err error) {
			remote := o.Kind != Kubelet
			hosts[i], err = cluster.AddHost(ctx, fmt.Sprintf("node-%d", i+1),
				testbed.HostOptions{Registry: o.Registry, Internet: true, Bare: remote, Isolated: remote})
			if err != nil {
				return err
			}
			return hosts[i].ImportPluginImages(ctx, o.Plugins...)
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	worker := cluster.Host(Worker)
	if _, err := cluster.Kubectl(ctx, "cordon", "--selector=kubernetes.io/hostname"); err != nil {
		return err
	}
	if err := routeServices(ctx, cluster, worker); err != nil {
		return err
	}
	if o.Kind == Kubelet {
		return startKubelets(ctx, cluster, worker, hosts)
	}
	// The pool is a subnet of the testbed's block, because the control plane needs a route to it.
	pool := hosts[0].PodCIDR()
	group.Go(func() error { return cluster.AddRoute(ctx, pool, worker) })
	group.Go(func() error { return StartGateway(ctx, cluster, worker, o.Binary, pool) })
	for i, host := range hosts {
		block := pool.Addr().As4()
		block[2] += byte(i)
		group.Go(func() error {
			return startRemote(ctx, cluster, host, o, "--pod-network-pool="+pool.String(), "--pod-cidr="+netip.PrefixFrom(netip.AddrFrom4(block), 24).String())
		})
	}
	return group.Wait()
}

// StartFullProfile starts the cluster network, and one Tombolo node with the full profile. Its process runs beside the control plane, so
// that a [testbed.Path] of the host carries its link.
func StartFullProfile(ctx context.Context, cluster *testbed.Cluster, host *testbed.Host, binary string) (*Node, error) {
	_, err := startWorker(ctx, cluster, testbed.HostOptions{Internet: true, WithoutImages: true})
	if err := errors.Join(err, AuthorizeFullProfile(ctx, cluster, "system:node:"+host.Name())); err != nil {
		return nil, err
	}
	pool := host.PodCIDR()
	args := []string{"--pod-network-pool=" + pool.String(), "--pod-cidr=" + netip.PrefixFrom(pool.Addr(), 24).String()}
	return Start(ctx, cluster, host, TomboloTLS, binary, slices.Concat(args, fullProfile)...)
}

// AuthorizeFullProfile lets the user of a node process watch what the full profile needs.
func AuthorizeFullProfile(ctx context.Context, cluster *testbed.Cluster, user string) error {
	return authorize(ctx, cluster, user,
		readRule(v1.GroupName, "namespaces", "nodes", "pods"), readRule(coordinationv1.GroupName, "leases"),
		readRule(discoveryv1.GroupName, "endpointslices"), readRule(networkingv1.GroupName, "networkpolicies", "servicecidrs"))
}

// routeServices lets the control plane reach Services through the worker's kube-proxy.
func routeServices(ctx context.Context, cluster *testbed.Cluster, worker *testbed.Host) error {
	if err := cluster.AddRoute(ctx, cluster.ServiceCIDR(), worker); err != nil {
		return err
	}
	// A packet that precedes kube-proxy's rule would make the worker redirect that ClusterIP to the internet for minutes.
	_, err := worker.Exec(ctx, "sh", "-ec", "for f in /proc/sys/net/ipv4/conf/*/send_redirects; do echo 0 >$f; done")
	return err
}

func startKubelets(ctx context.Context, cluster *testbed.Cluster, worker *testbed.Host, hosts []*testbed.Host) error {
	// Without masquerading, the pods' replies to the API server would bypass the worker, which has translated the ClusterIP.
	if _, err := worker.Exec(ctx, "iptables", "-t", "nat", "-A", "POSTROUTING", "-s", cluster.Address().String(), "-j", "MASQUERADE"); err != nil {
		return err
	}
	peers := []*testbed.Host{worker}
	for _, host := range hosts {
		for _, peer := range peers {
			if err := errors.Join(host.AddRoute(ctx, peer.PodCIDR(), peer), peer.AddRoute(ctx, host.PodCIDR(), host)); err != nil {
				return err
			}
		}
		peers = append(peers, host)
		if _, err := Start(ctx, cluster, host, Kubelet, "", "--cluster-dns="+ClusterDNS(cluster).String()); err != nil {
			return err
		}
		if _, err := StartKubeProxy(ctx, cluster, host); err != nil {
			return err
		}
	}
	return nil
}

// startRemote starts a Tombolo node with the full profile. As in a pod, its process has its own network namespace behind the
// worker, and an InternalIP to which the hosts have no route.
func startRemote(ctx context.Context, cluster *testbed.Cluster, host *testbed.Host, o PairOptions, args ...string) error {
	worker := cluster.Host(Worker)
	machine, err := cluster.AddMachine(ctx, host.Name()+"-process", worker)
	if err != nil {
		return err
	}
	address := machine.PodCIDR().Addr().Next()
	// With this source address, replies also pass through the worker, whose kube-proxy drops the packets of half-seen connections.
	_, err = machine.Exec(ctx, "sh", "-ec", fmt.Sprintf("ip address add %[1]s dev lo; ip route replace default via %[2]s src %[1]s", address, worker.Address()))
	if err := errors.Join(err, worker.AddRoute(ctx, machine.PodCIDR(), machine), AuthorizeFullProfile(ctx, cluster, "system:node:"+host.Name())); err != nil {
		return err
	}
	args = slices.Concat(args, fullProfile)
	n := &Node{Kind: TomboloTLS, Host: host, cluster: cluster, machine: machine, address: address, args: args}
	if o.Site {
		if err := n.joinSite(ctx); err != nil {
			return err
		}
	}
	return n.start(ctx, o.Binary)
}

// StartGateway runs tombolo gateway on the worker.
func StartGateway(ctx context.Context, cluster *testbed.Cluster, worker *testbed.Host, binary string, pool netip.Prefix) error {
	account := &v1.ServiceAccount{Name: gatewayName}
	_, err := cluster.Client().CoreV1().ServiceAccounts(metav1.NamespaceSystem).Create(ctx, account, metav1.CreateOptions{})
	if err := errors.Join(err, authorize(ctx, cluster, gatewayName,
		readRule(v1.GroupName, "nodes", "pods"), readRule(coordinationv1.GroupName, "leases"),
		rbacv1.PolicyRule{
			APIGroups:     []string{v1.GroupName},
			Resources:     []string{"serviceaccounts/token"},
			ResourceNames: []string{gatewayName},
			Verbs:         []string{"create"},
		},
	)); err != nil {
		return err
	}
	kubeconfig, err := cluster.UserKubeconfig(gatewayName)
	if err != nil {
		return err
	}
	p, err := worker.Run("gateway", worker.Command(context.WithoutCancel(ctx), binary, "gateway", "--kubeconfig="+kubeconfig,
		"--node-name="+worker.Name(),
		"--service-account="+gatewayAccount, "--pod-network-pool="+pool.String(), "--metrics-address="+gatewayStatus))
	if err != nil {
		return err
	}
	var last error
	if wait.PollUntilContextTimeout(ctx, pollInterval, readyTimeout, true, func(ctx context.Context) (bool, error) {
		_, last = worker.Exec(ctx, "busybox", "wget", "-Y", "off", "-q", "-O", "-", "http://"+gatewayStatus+"/readyz")
		return last == nil, p.Err()
	}) != nil {
		return fmt.Errorf("waiting for the gateway: %w; log %s:\n%s", last, p.LogFile(), p.LogTail(10))
	}
	return nil
}
