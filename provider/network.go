// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"fmt"
	"net/netip"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/tombolo-dev/tombolo/internal/network/netpb"
	"github.com/tombolo-dev/tombolo/internal/network/nodenet"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
)

// Network configures the built-in pod network and the cluster network. With the zero value, the node leaves the host's network alone.
type Network struct {
	// Mode is "auto", "on" or "off", as in --cluster-network.
	Mode string
	// Pool holds the CIDRs from which the node claims its pod CIDRs, at most one per IP family. PodCIDRs, if set, are used instead.
	Pool, PodCIDRs []netip.Prefix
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
func (o *Options) networkController(n *assembly, clients *clients, conn *hostconn.Connection) (*nodenet.Controller, error) {
	if o.Network.Mode == "" {
		return nil, nil
	}
	mode, err := nodenet.ParseMode(o.Network.Mode)
	if err != nil {
		return nil, fmt.Errorf("provider options: Network.Mode %q: %w", o.Network.Mode, err)
	}
	return nodenet.New(nodenet.Options{
		Settings: nodenet.Settings{Mode: mode, Pool: o.Network.Pool, PodCIDRs: o.Network.PodCIDRs},
		NodeName: o.Name, Node: n.status.Node, NodeIP: o.address.get, PodIPs: func() []netip.Addr { return n.engine.PodIPs() },
		Host:      netpb.NewNetworkServiceClient(conn.Extensions),
		HostState: func() (time.Time, bool) { return conn.State().Since, n.monitor.NetworkReady() == nil },
		Client:    clients.general, Account: clients.account, ClusterDNS: o.ClusterDNS, ClusterDomain: o.ClusterDomain,
		Event: n.status.Event, Clock: o.Clock, Logger: o.Logger.With("part", "network"), Registerer: o.Registry,
	}), nil
}
