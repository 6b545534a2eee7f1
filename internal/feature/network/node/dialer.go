// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/network/node/netpolicy"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

const (
	// sourceMaxAge is how long the list of pod IPs is trusted.
	sourceMaxAge = time.Second
	// The node may not have observed a pod yet, so it looks up an unknown address again for a while.
	observationTimeout = 3 * time.Second
	observationPeriod  = 100 * time.Millisecond
	// newPodTimeout is how long after the start of a container a busy kubelet may take to report the pod's address.
	newPodTimeout = 10 * time.Second
	// inheritedGrace is how long a new engine may take to observe all pods.
	inheritedGrace = time.Minute
)

// Dialer authorizes flows and connects them to endpoints.
type Dialer struct {
	// ToHost and ToPeer open a flow to a pod on this node's host and on another host. A table with PodCIDRs or Peers needs them.
	ToHost, ToPeer func(tunnel.Target) (*tunnel.Flow, error)

	podIPs   func() []netip.Addr
	statuses func() ([]*v1.Pod, bool) // Options.Statuses, or nil
	clock    clock.WithDelayedExecution
	table    atomic.Pointer[services.Table]
	policies atomic.Pointer[netpolicy.Evaluator] // nil if NetworkPolicy is not enforced

	preserver *sourcePreserver // nil without Settings.PreserveSourceIP

	// Until inheritedUntil, a pod of an inherited flow may only lack its first observation.
	inheritedUntil time.Time

	*selections // its mutex also guards the sources
	sources     []netip.Addr
	sourcesAt   time.Time
}

// selections holds the endpoints that clients have got.
type selections struct {
	mu        sync.Mutex
	sticky    map[client]stickiness
	endpoints map[*tunnel.Flow]netip.AddrPort // of the open flows
	receivers map[*tunnel.Flow]netip.Addr     // of the UDP flows to this node's pods
}

// client is a pod as the client of one Service port.
type client struct {
	source      netip.Addr
	destination services.Destination
}

type stickiness struct {
	endpoint netip.AddrPort
	expires  time.Time
}

// NewDialer returns a Dialer whose clients must retry until it has a table. podIPs returns the IPs of the node's running pods.
func NewDialer(podIPs func() []netip.Addr, clk clock.WithDelayedExecution) *Dialer {
	d := &Dialer{podIPs: podIPs, clock: clk}
	d.selections = &selections{sticky: map[client]stickiness{}, endpoints: map[*tunnel.Flow]netip.AddrPort{}, receivers: map[*tunnel.Flow]netip.Addr{}}
	d.table.Store(&services.Table{})
	return d
}

// inherit makes a new Dialer prune the flows of another one.
func (d *Dialer) inherit(from *Dialer) {
	d.selections, d.inheritedUntil = from.selections, d.clock.Now().Add(inheritedGrace)
}

// SetTable sets the destinations of new flows.
func (d *Dialer) SetTable(table *services.Table) { d.table.Store(table) }

// SetPolicies sets the NetworkPolicies for new flows.
func (d *Dialer) SetPolicies(policies *netpolicy.Evaluator) { d.policies.Store(policies) }

func destinationOf(flow *tunnel.Flow) services.Destination {
	return services.Destination{Protocol: flow.Protocol, Address: flow.Destination}
}

func (d *Dialer) isPod(source netip.Addr) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	// A miss refreshes the list sooner, because a new pod's first flow must not wait.
	if age := d.clock.Since(d.sourcesAt); age > sourceMaxAge || age > time.Millisecond && !slices.Contains(d.sources, source) {
		d.sources, d.sourcesAt = d.podIPs(), d.clock.Now()
	}
	return slices.Contains(d.sources, source)
}

// pick chooses an endpoint at random, or the pod's previous one if the Service has session affinity.
func (d *Dialer) pick(flow *tunnel.Flow, backends services.Backends) netip.AddrPort {
	endpoint := backends.Addresses[rand.N(len(backends.Addresses))] //nolint:gosec // load balancing
	d.mu.Lock()
	defer d.mu.Unlock()
	if backends.Affinity > 0 {
		key, now := client{flow.Source.Addr(), destinationOf(flow)}, d.clock.Now()
		if previous := d.sticky[key]; now.Before(previous.expires) && slices.Contains(backends.Addresses, previous.endpoint) {
			endpoint = previous.endpoint
		}
		d.sticky[key] = stickiness{endpoint, now.Add(backends.Affinity)}
	}
	d.endpoints[flow] = endpoint
	return endpoint
}

func (d *Dialer) setReceiver(flow *tunnel.Flow, pod netip.Addr) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.receivers[flow] = pod
}

func (d *Dialer) forget(flow *tunnel.Flow) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.endpoints, flow)
	delete(d.receivers, flow)
}

// Prune ends the flows of pods that are gone, and the UDP flows whose endpoint is gone so that the next datagram gets another.
// TCP connections outlive their endpoint's removal, as they do with kube-proxy, and so do UDP flows to the address of a pod on another node.
func (d *Dialer) Prune() {
	d.mu.Lock()
	defer d.mu.Unlock()
	table := d.table.Load()
	if len(d.endpoints)+len(d.sticky)+len(d.receivers) == 0 || !d.inheritedUntil.IsZero() && table.Cluster == nil {
		return
	}
	now, running := d.clock.Now(), map[netip.Addr]bool{}
	for _, ip := range d.podIPs() {
		running[ip] = true
	}
	gone := func(c client) bool {
		unobserved := now.Before(d.inheritedUntil) && table.Reported(c.source)
		return !isListener(c.destination) && !running[c.source] && !unobserved && !isHost(table, c.source)
	}
	for flow, pod := range d.receivers {
		if gone(client{source: pod}) { // the next pod with that address has its own policies
			flow.Abort(networkpb.Reason_REASON_UNSPECIFIED)
		}
	}
	maps.DeleteFunc(d.sticky, func(c client, s stickiness) bool { return gone(c) || now.After(s.expires) })
	for flow, endpoint := range d.endpoints {
		if gone(client{flow.Source.Addr(), destinationOf(flow)}) {
			flow.AbortIfIdle(networkpb.Reason_REASON_UNKNOWN_SOURCE)
		} else if flow.Protocol == networkpb.Protocol_PROTOCOL_UDP && endpoint != flow.Destination {
			if backends, _ := lookup(table, destinationOf(flow)); !slices.Contains(backends.Addresses, endpoint) {
				flow.Abort(networkpb.Reason_REASON_UNSPECIFIED)
			}
		}
	}
}
