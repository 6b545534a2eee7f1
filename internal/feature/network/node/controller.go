// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/component"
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
	"github.com/tombolo-dev/tombolo/internal/feature/network/peer"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/poll"
	"github.com/tombolo-dev/tombolo/internal/util/clusterdomain"
)

const (
	// pollPeriod is how often the controller checks its local state for a reason to reconcile, and prunes flows.
	pollPeriod = 500 * time.Millisecond
	// A reconciliation is repeated after resyncPeriod, or after retryPeriod if it failed or the host has no pod network.
	resyncPeriod = time.Minute
	retryPeriod  = 10 * time.Second
	// warnedPeriod is the shorter reconciliation interval that applies when the host has signaled new warnings for the node to fetch.
	warnedPeriod = 5 * time.Second
	// During the first startTime of its run, the controller checks every startPeriod whether the link to the host is up, because the pods'
	// connections stall until a restarted process has reconnected.
	startTime   = 5 * time.Second
	startPeriod = 50 * time.Millisecond
	// minUpdateInterval is the shortest time between two updates of the Service table. It batches the endpoint changes of a rollout.
	minUpdateInterval = 100 * time.Millisecond
)

// Options configure a Controller. Only Account, ClusterDNS, ClusterDomain, DetectedDomain, KubeletAPI, Lifetime, Link, Polls, Previous,
// SnapshotChanged and Registerer are optional.
type Options struct {
	netconfig.Settings
	NodeName string
	// Node returns the Node object, or nil before it is registered.
	Node   func() *v1.Node
	NodeIP func() netip.Addr
	// PodIPs returns the IPs of the node's running pods.
	PodIPs func() []netip.Addr
	// LocalPods returns the node's running pods by IP.
	LocalPods func() map[netip.Addr]*v1.Pod
	// Pods returns the node's desired pods. Statuses, which costs more, returns the unfinished ones with their latest status, or false
	// until they are all known.
	Pods     func() []*v1.Pod
	Statuses func() ([]*v1.Pod, bool)
	// PodsVersion returns a number that changes whenever the result of Pods does.
	PodsVersion func() uint64
	// HostIPs returns the host's IPs, and HostIPsConfigured is set if they are configured and not detected by the host. HostIPsChanged is
	// called when the pods' status.hostIPs must change, and when a rejected address must be validated again.
	HostIPs           func() []string
	HostIPsConfigured bool
	HostIPsChanged    func()
	// KubeletAPI is the address on which the kubelet API listens.
	KubeletAPI netip.AddrPort
	// Address is the IP on which the node listens for gateways and other Tombolo nodes.
	Address string
	Host    networkpb.NetworkServiceClient
	Link    hosttunnel.Link
	// Previous is the Controller that a component.Restart has stopped. Flows inherited from Previous stay open until Lifetime is canceled.
	Previous *Controller
	Lifetime context.Context
	// Polls aligns the periodic reconciliation with other calls to the host.
	Polls poll.Schedule
	// HostState returns when the link last went up or down, and whether the runtime reports NetworkReady.
	HostState func() (linkChanged time.Time, networkReady bool)
	// HostDown returns since when the host has not responded, or the zero time.
	HostDown func() time.Time
	// Client has the node's identity. Account has the process's own credentials, and is preferred for the requests that the Node
	// authorizer does not allow.
	Client, Account kubernetes.Interface
	// Services is the informer of all Services, which the caller runs. It must keep the fields that services.Trim does.
	Services cache.SharedIndexInformer
	// ClusterDNS and ClusterDomain override the discovered address and the default domain.
	ClusterDNS    []string
	ClusterDomain string
	// DetectedDomain is the cluster domain in the search list of this process, or "".
	DetectedDomain string
	// HostResolvConf returns the content of the host's resolv.conf.
	HostResolvConf func() string
	// SnapshotChanged is called when the network state for the offline checkpoint has changed, and must not block. If it is nil, the
	// Controller does not record that state.
	SnapshotChanged func()
	Event           func(kind, reason, message string)
	Clock           clock.WithTickerAndDelayedExecution
	Logger          *slog.Logger
	Registerer      prometheus.Registerer
}

func (o *Options) domain() string { return cmp.Or(o.ClusterDomain, clusterdomain.Usual) }

// Controller keeps the host's network configured, and serves the pods' flows. It calls its parts in order, and each part owns its state.
type Controller struct {
	opts    Options
	running sync.WaitGroup
	network netconfig.Host

	// The following components are shared with other goroutines: the pod lifecycle engine, the flow handlers and the informers.
	dialer      *flows.Dialer
	signal      *changeSignal
	scope       *ipscope.Scope
	hostIPs     *ipscope.HostIPs
	dns         *hoststate.DNS
	gate        *enforce.Gate
	status      *networkStatus
	snapshots   *hoststate.Snapshotter
	runningPods *runningPods

	// The following components are used only by the goroutine of Run.
	host      *hoststate.Client
	claimer   *podcidr.Claimer
	cluster   *clusterwatch.Watch
	pods      *podTracker
	tables    *tableBuilder
	policies  *enforce.Rules
	sender    *hoststate.Sender
	tunnels   *hosttunnel.Manager
	listeners *ports.Listeners
	peerPort  *ports.PeerPort
	podWarner *warn.Pods
	warnings  *warn.Reporter

	nameservers nameserverCheck
}

// Run reconciles until ctx is canceled. The host keeps its state afterwards.
func (c *Controller) Run(ctx context.Context) {
	defer c.running.Wait()
	defer c.stop(ctx)
	hello := &networkpb.PeerHello{Node: c.opts.NodeName}
	peers := peer.NewClient(peer.ClientOptions{
		Identity: c.peerPort.Identity, Directory: c.cluster.Directory, Hello: func() *networkpb.PeerHello { return hello },
		Metrics: c.tunnels.Metrics().DropsOnly(), Clock: c.opts.Clock, Logger: c.opts.Logger,
	})
	defer peers.Close()
	c.dialer.ToPeer = c.tunnels.Drainer().Track(peers.Open)
	ticker := c.opts.Clock.NewTicker(pollPeriod)
	defer ticker.Stop()
	var reconciledAt, reconciledLink time.Time
	startedAt := c.opts.Clock.Now()
	var resync <-chan time.Time
	var err error
	for {
		link, networkReady := c.opts.HostState()
		if !link.Equal(reconciledLink) {
			reconciledAt = time.Time{}
			c.sender.Forget()
		}
		if reconciledAt.IsZero() || c.opts.Clock.Since(reconciledAt) >= c.period(err, networkReady) {
			c.tunnels.Metrics().Warned.Store(false)
			err = c.reconcile(ctx)
			reconciledAt, reconciledLink = c.opts.Clock.Now(), link
			resync = c.opts.Clock.After(c.opts.Polls.Align(resyncPeriod))
		}
		c.updateNode(ctx)
		var starting <-chan time.Time
		if hoststate.IsTransient(err) && c.opts.Clock.Since(startedAt) < startTime {
			starting = c.opts.Clock.After(startPeriod)
		}
		select {
		case <-starting:
		case <-ctx.Done():
			return
		case <-ticker.C():
			c.tick()
			c.checkNameservers(ctx)
		case <-resync:
			reconciledAt = time.Time{}
		case <-c.signal.changed:
			if !c.tunnels.On() && !c.network.FilterOnly {
				break
			}
			if failed := c.update(ctx); failed != nil && err == nil {
				reconciledAt = time.Time{} // forces a full reconciliation, which reports the error if it persists
			}
			c.publishReport()
			c.opts.Clock.Sleep(minUpdateInterval)
		}
	}
}

// tick does the periodic work: it closes the flows of deleted pods, and requests an update if pods have changed. It lists the desired pods
// only if they may have changed.
func (c *Controller) tick() {
	c.scope.Refresh()
	c.dialer.Prune()
	if c.tables.pods.lags() {
		c.signal.wake()
	}
	if c.tunnels.On() && c.pods.changed(c.tables.table.Stale) {
		c.signal.notify()
	}
}

// updateNode publishes the peer address on the Node, and reports a problem with its site network. Until the pod CIDRs are known, the
// annotation of the previous process stays.
func (c *Controller) updateNode(ctx context.Context) {
	if c.status.offReason == nil || c.network.ClaimPending {
		return
	}
	c.peerPort.Publish(ctx, c.network, c.tunnels.On())
	node := c.opts.Node()
	if node == nil {
		return
	}
	if changed := c.warnings.ReportSiteNetwork(node, c.siteNetworkProblem()); changed {
		c.publishReport()
	}
}

// stop ends the traffic when Run returns. Before a restart, it keeps the open flows, and new ones wait for the next Controller.
func (c *Controller) stop(ctx context.Context) {
	_, restarts := errors.AsType[*component.Restart](context.Cause(ctx))
	if c.dialer.Preserver != nil {
		c.dialer.Preserver.Stop(restarts)
	}
	if !restarts {
		c.turnOff(ctx)
		return
	}
	c.listeners.Sync(ctx, nil)
	c.dialer.SetTable(&services.Table{})
}

// period returns the time from a reconciliation with the result err to the next one.
func (c *Controller) period(err error, networkReady bool) time.Duration {
	switch {
	case c.runningPods.offline.Load() != nil && c.tunnels.Connected():
		return offlinePeriod
	case hoststate.IsTransient(err) || c.network.ClaimPending || err == nil && c.tunnels.On() && !c.tunnels.Connected():
		return pollPeriod / 2
	case c.tunnels.Metrics().Warned.Load():
		return warnedPeriod
	case err != nil || !networkReady:
		return retryPeriod
	}
	return resyncPeriod
}

// AwaitNetwork blocks a container's start until its pod's NetworkPolicies are in effect. It first waits briefly for the node's pod CIDRs,
// but does not fail if they stay unknown.
func (c *Controller) AwaitNetwork(ctx context.Context, uid types.UID, ips []string) error {
	if err := c.scope.Await(ctx); err != nil {
		return err
	}
	return c.gate.Await(ctx, uid, ips)
}
