// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package peer

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

const (
	// GatewayPort is the port on which the gateway of an ordinary (kubelet) node accepts connections from Tombolo nodes.
	GatewayPort = 8475
	// A gateway's limits per node. A node needs only one connection, but those of its previous processes can linger.
	maxNodeConnections = 8
	maxNodeFlows       = 4096
	// sourceShare caps a pod at 7 times its node's free flow capacity, which is seven eighths of what the node's other pods do not use.
	sourceShare = 7
)

// ServeNodes runs a gateway's server until ctx is canceled. Unlike Serve, it accepts only nodes, and authenticates itself to them with the
// service account token that token returns. It needs neither o.Reviews nor o.Pool.
func ServeNodes(ctx context.Context, listener net.Listener, token func() string, o ServerOptions) {
	connections := &nodeQuota{limit: maxNodeConnections, used: map[string]int{}}
	flows := &flowShares{byNode: map[string]int{}, bySource: map[netip.Addr]int{}}
	s := newServer(o)
	s.Gateway = ""
	s.account = tunnel.NewAccount(tunnel.LastHopLimits)
	s.greet = func(ctx context.Context, hello *networkpb.PeerHello) (*networkpb.PeerWelcome, error) {
		if !connections.take(hello.GetNode()) {
			return nil, errors.New("the node has too many connections")
		}
		context.AfterFunc(ctx, func() { connections.release(hello.GetNode()) })
		return &networkpb.PeerWelcome{Token: token()}, nil
	}
	s.Accept = func(flow *tunnel.Flow) {
		switch owner := o.Directory().Owner(flow.Source.Addr()); {
		case owner == nil: // the Node that owned the source address was just deleted
			flow.Abort(networkpb.Reason_REASON_UNKNOWN_SOURCE)
		case !flows.take(owner.Name, flow.Source.Addr()):
			flow.Abort(networkpb.Reason_REASON_FLOW_LIMIT)
		default:
			defer flows.release(owner.Name, flow.Source.Addr())
			o.Accept(flow)
		}
	}
	s.run(ctx, listener)
}

// nodeQuota limits how many units of a resource, such as connections, each node may hold.
type nodeQuota struct {
	limit int

	mu   sync.Mutex
	used map[string]int
}

func (s *nodeQuota) take(node string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.used[node] >= s.limit {
		return false
	}
	s.used[node]++
	return true
}

func (s *nodeQuota) release(node string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	decrement(s.used, node)
}

// flowShares limits the flows of each node, and shares them among its pods.
type flowShares struct {
	mu       sync.Mutex
	byNode   map[string]int
	bySource map[netip.Addr]int
}

func (s *flowShares) take(node string, source netip.Addr) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bySource[source] >= sourceShare*(maxNodeFlows-s.byNode[node]) {
		return false
	}
	s.byNode[node]++
	s.bySource[source]++
	return true
}

func (s *flowShares) release(node string, source netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	decrement(s.byNode, node)
	decrement(s.bySource, source)
}

func decrement[K comparable](counts map[K]int, key K) {
	counts[key]--
	if counts[key] == 0 {
		delete(counts, key)
	}
}
