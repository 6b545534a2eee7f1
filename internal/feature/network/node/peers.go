// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/client-go/kubernetes"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/network/peer"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

// publishPeriod is the shortest time between two writes of the Node's annotation.
const publishPeriod = time.Second

// usesPeerPort reports whether the node exchanges flows with gateways and other nodes.
func (s *Settings) usesPeerPort(network hostNetwork) bool {
	return s.PeerPort >= 0 && len(network.ownCIDRs) > 0
}

// gatewayUser returns the user name of the gateways, or "" if there are none.
func (s *Settings) gatewayUser() string {
	if s.Gateway.Name == "" {
		return ""
	}
	return serviceaccount.MakeUsername(s.Gateway.Namespace, s.Gateway.Name)
}

// peerPort accepts the flows of gateways and other nodes, and publishes its address on the Node.
type peerPort struct {
	settings *Settings
	address  string
	node     func() *v1.Node
	nodeIP   func() netip.Addr
	client   kubernetes.Interface
	identity *peer.Identity
	cluster  *clusterWatch
	accept   func(*tunnel.Flow)
	metrics  *tunnel.Metrics
	running  *sync.WaitGroup
	clock    clock.WithTickerAndDelayedExecution
	logger   *slog.Logger

	port        uint16 // zero until the port is open
	publishedAt time.Time
}

// listenForPeers opens the peer port once a gateway or another node could use it.
func (p *peerPort) listenForPeers(ctx context.Context, network hostNetwork) error {
	if p.port != 0 || !p.settings.usesPeerPort(network) || !network.hostAccepts || p.cluster.peers == nil && p.settings.Gateway.Name == "" {
		return nil
	}
	listener, err := peer.Listen(ctx, net.JoinHostPort(p.address, strconv.Itoa(p.settings.PeerPort)))
	if err != nil {
		return fmt.Errorf("listening on --peer-port: %w", err)
	}
	p.port = listener.Addr().(*net.TCPAddr).AddrPort().Port() //nolint:errcheck // the network is TCP
	o := peer.ServerOptions{
		Identity:  p.identity,
		Directory: p.cluster.directory.Load,
		Gateway:   p.settings.gatewayUser(),
		Reviews:   p.client.AuthenticationV1().TokenReviews(),
		Pool:      WholePool(p.settings.Pool),
		Accept:    p.accept,
		Metrics:   p.metrics,
		Clock:     p.clock,
		Logger:    p.logger,
	}
	p.running.Go(func() { peer.Serve(ctx, listener, o) })
	return nil
}

// record returns the value of the Node's peer annotation, or nil if it should have none. clusterNetwork is whether the
// cluster network is on.
func (p *peerPort) record(network hostNetwork, clusterNetwork bool) *string {
	if !clusterNetwork || !p.settings.usesPeerPort(network) || p.cluster.peers == nil && p.port == 0 {
		return nil
	}
	record := peer.Record{Version: peer.RecordVersion, Key: p.identity.Key, PodCIDRs: network.ownCIDRs}
	if p.port != 0 && network.hostAccepts {
		record.Address = netip.AddrPortFrom(p.nodeIP(), p.port)
		if network.site.address.IsValid() && p.cluster.peers != nil {
			record.SiteAddress, record.SitePolicy = network.site.address, p.settings.NetworkPolicy
		}
	}
	text, _ := json.Marshal(record) // marshaling a Record cannot fail
	return new(string(text))
}

// publish writes the Node's annotation if it differs. It uses the status subresource, as a kubelet does, because a webhook for Nodes
// can run on this host, and is unreachable until the write has succeeded.
func (p *peerPort) publish(ctx context.Context, network hostNetwork, clusterNetwork bool) {
	node := p.node()
	if node == nil || p.clock.Since(p.publishedAt) < publishPeriod {
		return
	}
	want := p.record(network, clusterNetwork)
	if got, ok := node.Annotations[networkpb.AnnotationPeer]; want == nil && !ok || want != nil && got == *want {
		return
	}
	p.publishedAt = p.clock.Now()
	// Marshaling maps of strings cannot fail.
	patch, _ := json.Marshal(map[string]map[string]map[string]*string{"metadata": {"annotations": {networkpb.AnnotationPeer: want}}})
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	if _, err := p.client.CoreV1().Nodes().Patch(ctx, node.Name, types.MergePatchType, patch, metav1.PatchOptions{}, "status"); err != nil {
		p.publishedAt = p.clock.Now().Add(apiTimeout) // delays the retry, so that a slow API server cannot stall the controller
		p.logger.Warn("Failed to publish the node's peer address, will retry", "error", err)
	}
}
