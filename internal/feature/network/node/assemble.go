// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/network/node/apiaccess"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/clusterwatch"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/enforce"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/flows"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/hoststate"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/hosttunnel"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/ipscope"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/netconfig"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/podcidr"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/ports"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/warn"
	"github.com/tombolo-dev/tombolo/internal/feature/network/objectcache"
	"github.com/tombolo-dev/tombolo/internal/feature/network/peer"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
)

// endpointRemovalTime is how long a terminating node process still serves new connections, while kube-proxy moves the clients to other
// node pods. An accepted connection cannot be passed to the next process.
const endpointRemovalTime = 1500 * time.Millisecond

// New returns a Controller, which is idle until Run is called.
func New(o Options) (*Controller, error) {
	identity, err := identityOf(o.Previous)
	if err != nil {
		return nil, err
	}
	c := &Controller{opts: o, signal: &changeSignal{changed: make(chan struct{}, 1)}}
	c.opts.Previous = nil // lets the previous Controller be garbage-collected
	c.assembleFlows(o.Previous, identity)
	c.assembleStatus()
	c.assembleState()
	c.assemblePorts(identity)
	return c, nil
}

// identityOf keeps the key across a restart, because gateways and other nodes could learn a new one only from the API server.
func identityOf(previous *Controller) (*peer.Identity, error) {
	if previous != nil {
		return previous.peerPort.Identity, nil
	}
	return peer.NewIdentity()
}

// assembleFlows creates the parts that carry the pods' flows. They take over the flows of previous, if that is set.
func (c *Controller) assembleFlows(previous *Controller, identity *peer.Identity) {
	o := &c.opts
	c.runningPods = &runningPods{engineIPs: o.PodIPs, enginePods: o.LocalPods}
	c.dialer = flows.NewDialer(c.runningPods.ips, o.Clock)
	c.dialer.Statuses = o.Statuses
	if o.NetworkPolicy {
		c.dialer.Pods = c.runningPods.byIP
		c.dialer.RebuildPolicies = c.signal.notifyPods
	}
	var inherited *hosttunnel.Manager
	if previous != nil {
		c.dialer.Inherit(previous.dialer)
		inherited = previous.tunnels
	}
	c.tunnels = hosttunnel.NewManager(hosttunnel.Options{
		Host: o.Host, Link: o.Link, Lifetime: o.Lifetime, Clock: o.Clock, Logger: o.Logger, Registerer: o.Registerer,
	}, c.dialer, inherited)
	if !o.PreserveSourceIP {
		return
	}
	// The flows to gateways, like those of the tunnels, last until Options.Lifetime is canceled.
	gateways := peer.NewGatewayClient(cmp.Or(o.Lifetime, context.Background()), peer.GatewayClientOptions{
		Identity: identity,
		Node:     o.NodeName,
		Gateway:  o.GatewayUser(),
		Reviews:  o.Client.AuthenticationV1().TokenReviews(),
		Drainer:  c.tunnels.Drainer(),
		Metrics:  c.tunnels.Metrics().DropsOnly(),
		Clock:    o.Clock,
		Logger:   o.Logger,
	})
	c.dialer.Preserver = flows.NewSourcePreserver(gateways, netconfig.WholePool(o.Pool), o.Event, o.Clock)
}

// assembleStatus creates the components that report the network's state to the pod lifecycle engine and to the cluster.
func (c *Controller) assembleStatus() {
	o := &c.opts
	c.scope = ipscope.New(ipscope.Options{
		Settings: &o.Settings, NodeName: o.NodeName, Pods: o.Pods, PodsVersion: o.PodsVersion, Recheck: o.HostIPsChanged, Clock: o.Clock,
	})
	c.hostIPs = &ipscope.HostIPs{
		Scope:      c.scope,
		Reported:   o.HostIPs,
		Configured: o.HostIPsConfigured,
		Changed:    o.HostIPsChanged,
		Inbound:    o.HostInbound,
	}
	c.dns = hoststate.NewDNS(o.domain(), o.HostRoutes, o.Clock)
	c.gate = enforce.NewGate(o.NetworkPolicy, c.signal.notify, o.Clock)
	c.status = &networkStatus{settings: &o.Settings, pods: o.Pods, hostDown: o.HostDown, clock: o.Clock, logger: o.Logger}
	c.warnings = warn.NewReporter(o.Event, o.Logger, o.Registerer)
	c.podWarner = &warn.Pods{
		Settings: &o.Settings,
		NodeName: o.NodeName,
		Pods:     o.Pods,
		Client:   o.Client,
		Running:  &c.running,
		Clock:    o.Clock,
		Logger:   o.Logger,
	}
}

// assembleState creates the parts that read the cluster, and compute and send the host's state. It must follow assembleStatus.
func (c *Controller) assembleState() {
	o := &c.opts
	clients := apiaccess.Credentials{Client: o.Client, Account: o.Account}
	snapshots := o.SnapshotChanged != nil
	c.claimer = &podcidr.Claimer{Settings: &o.Settings, Node: o.Node, Credentials: clients, Clock: o.Clock}
	c.cluster = &clusterwatch.Watch{
		Settings:        &o.Settings,
		NodeName:        o.NodeName,
		Credentials:     clients,
		Services:        o.Services,
		PodClient:       objectcache.AllPods,
		ServicesChanged: c.signal.wake,
		PodsChanged:     c.signal.notifyPods,
		OthersChanged:   c.signal.notify,
		Running:         &c.running,
		Clock:           o.Clock,
		Logger:          o.Logger,
	}
	c.pods = &podTracker{pods: o.Pods, podsVersion: o.PodsVersion, statuses: o.Statuses}
	c.tables = &tableBuilder{
		settings:   &o.Settings,
		nodeName:   o.NodeName,
		node:       o.Node,
		nodeIP:     o.NodeIP,
		statuses:   o.Statuses,
		ownPods:    o.Pods,
		hostIPs:    c.hostIPs,
		clusterDNS: o.ClusterDNS,
		domain:     o.domain(),
		kubeletAPI: o.KubeletAPI,
		index:      services.NewIndex(),
		table:      &services.Table{},
	}
	c.policies = &enforce.Rules{
		Cluster:     c.cluster,
		Enforced:    o.NetworkPolicy,
		Snapshots:   snapshots,
		NodeName:    o.NodeName,
		RunningPods: c.runningPods.byIP,
		SetPolicies: c.dialer.SetPolicies,
	}
	c.host = &hoststate.Client{RPC: o.Host, HostDown: o.HostDown, Waiting: c.refreshPolicies, Clock: o.Clock}
	c.sender = &hoststate.Sender{Host: c.host, Index: c.tables.index, StoreLists: snapshots, Logger: o.Logger}
	c.snapshots = &hoststate.Snapshotter{Sender: c.sender, DNS: c.dns, Changed: o.SnapshotChanged, Clock: o.Clock, Logger: o.Logger}
}

// assemblePorts creates the parts that accept flows from the cluster. It must follow assembleState.
func (c *Controller) assemblePorts(identity *peer.Identity) {
	o := &c.opts
	drainer := c.tunnels.Drainer()
	metrics := c.tunnels.Metrics().DropsOnly()
	c.listeners = &ports.Listeners{
		NodeIP:  o.NodeIP,
		Accept:  drainer.GateAccept(c.dialer.ServeService, endpointRemovalTime),
		Metrics: metrics,
		Running: &c.running,
		Clock:   o.Clock,
		Logger:  o.Logger,
	}
	c.peerPort = &ports.PeerPort{
		Settings: &o.Settings,
		Address:  o.Address,
		Node:     o.Node,
		NodeIP:   o.NodeIP,
		Client:   o.Client,
		Identity: identity,
		Cluster:  c.cluster,
		Accept:   drainer.GateAccept(c.dialer.ServePeer, 0),
		Metrics:  metrics,
		Running:  &c.running,
		Clock:    o.Clock,
		Logger:   o.Logger,
	}
}
