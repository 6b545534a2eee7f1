// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"fmt"
	"net"
	"net/netip"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	networknode "github.com/tombolo-dev/tombolo/internal/feature/network/node"
	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
	"github.com/tombolo-dev/tombolo/provider/machine"
)

// Network configures the built-in pod network and the cluster network. With the zero value, the node leaves the host's network alone.
type Network struct {
	// Mode is "auto", "on" or "off", as in --cluster-network.
	Mode string
	// Pool holds the CIDRs from which the node claims its pod CIDRs, at most one per IP family. PodCIDRs, if set, are used instead.
	Pool, PodCIDRs []netip.Prefix
	// AllowedHostCIDRs holds the entries of --allowed-host-cidrs.
	AllowedHostCIDRs []netip.Prefix
	// PeerPort is the port for gateways and other nodes. Zero selects a free one, and a negative value turns both off.
	PeerPort int
	// Gateway is the service account of the gateways, or zero if there are none.
	Gateway types.NamespacedName
	// These settings correspond to --pod-to-pod, --network-policy, --host-network-routes and --node-ports.
	PodToPod, NetworkPolicy, HostRoutes, NodePorts bool
	// Expose holds the entries of --expose.
	Expose []string
	// EgressCIDRs holds the entries of --egress-cidrs.
	EgressCIDRs []string
	// These settings correspond to --host-network-inbound and --host-node-ports.
	HostInbound, HostNodePorts bool
}

// accountClient returns a client with the configured credentials, before TLS bootstrapping or impersonation. It returns nil if
// those are the node's own.
func (o *Options) accountClient() (kubernetes.Interface, error) {
	if !o.Bootstrap && o.Kubernetes.Impersonate.UserName == "" {
		return nil, nil
	}
	config := rest.CopyConfig(o.Kubernetes)
	config.Impersonate = rest.ImpersonationConfig{}
	return newClient(config, o.Version, "network", func(config *rest.Config) { config.QPS, config.Burst = apiQPS, apiBurst })
}

// networkController returns nil if Options.Network is unset.
func (o *Options) networkController(n *assembly, clients *clients, conn *hostconn.Connection, listener net.Listener) (*networknode.Controller, error) {
	if o.Network.Mode == "" {
		return nil, nil
	}
	mode, err := networknode.ParseMode(o.Network.Mode)
	if err != nil {
		return nil, fmt.Errorf("provider options: Network.Mode %q: %w", o.Network.Mode, err)
	}
	s := &o.Network
	expose, err := networkpb.Parse(s.Expose, services.ParseExposed)
	if err != nil {
		return nil, fmt.Errorf("provider options: Network.Expose: %w", err)
	}
	egress, err := networkpb.Parse(s.EgressCIDRs, services.ParseEgress)
	if err != nil {
		return nil, fmt.Errorf("provider options: Network.EgressCIDRs: %w", err)
	}
	kubeletAPI, _ := netip.ParseAddrPort(listener.Addr().String()) // both frontends have a TCP address
	address, _, _ := net.SplitHostPort(o.Listen)
	var snapshotChanged func()
	if n.offline != nil {
		snapshotChanged = n.offline.Changed
	}
	return networknode.New(networknode.Options{
		Settings: networknode.Settings{
			Mode: mode, Pool: s.Pool, PodCIDRs: s.PodCIDRs, PeerPort: s.PeerPort, Gateway: s.Gateway, Expose: expose,
			PodToPod: s.PodToPod, NetworkPolicy: s.NetworkPolicy, HostRoutes: s.HostRoutes, NodePorts: s.NodePorts,
			AllowedHostCIDRs: s.AllowedHostCIDRs, Egress: egress, HostInbound: s.HostInbound, HostNodePorts: s.HostNodePorts,
		},
		Pods: func() []*v1.Pod { return n.engine.Pods() }, Statuses: func() ([]*v1.Pod, bool) { return n.engine.UnfinishedPods() },
		HostIPs: n.monitor.HostIPs, HostIPsConfigured: len(o.HostIPs) > 0, HostIPsChanged: n.refreshPods, HostDown: n.hostDown, KubeletAPI: kubeletAPI,
		Address: address, LocalPods: func() map[netip.Addr]*v1.Pod { return n.engine.PodsByIP() },
		NodeName: o.Name, Node: n.status.Node, NodeIP: o.address.get, PodIPs: func() []netip.Addr { return n.engine.PodIPs() },
		Host:      networkpb.NewNetworkServiceClient(conn.Extensions),
		HostState: func() (time.Time, bool) { return conn.State().Since, n.monitor.NetworkReady() == nil },
		Client:    clients.general, Account: clients.account, ClusterDNS: o.ClusterDNS, ClusterDomain: o.ClusterDomain,
		SnapshotChanged: snapshotChanged, Event: n.status.Event, Clock: o.Clock, Logger: o.Logger.With("part", "network"), Registerer: n.metrics,
	})
}

// hostDown returns since when the host has not responded, or the zero time.
func (n *assembly) hostDown() time.Time {
	if outage := n.monitor.State().Link; outage != nil {
		return outage.Since
	}
	return time.Time{}
}

func (n *assembly) refreshPods() {
	var uids []types.UID
	for _, pod := range n.engine.Pods() {
		uids = append(uids, pod.UID)
	}
	n.engine.Refresh(uids)
	n.changed()
}

// networkedMachine lets the cluster network decide the host's IPs.
type networkedMachine struct {
	*machine.Monitor
	network *networknode.Controller
}

// HostIPs implements lifecycle.Machine.
func (m networkedMachine) HostIPs() []string { return m.network.HostIPs() }
