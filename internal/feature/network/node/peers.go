// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/peer"
	"github.com/tombolo-dev/tombolo/internal/feature/network/tunnel"
)

// publishPeriod is the shortest time between two writes of the Node's annotation.
const publishPeriod = time.Second

// usesPeerPort reports whether the node exchanges flows with gateways and other nodes.
func (c *Controller) usesPeerPort() bool { return c.opts.PeerPort >= 0 && len(c.ownCIDRs) > 0 }

// listenForPeers opens the peer port once a gateway or another node could use it.
func (c *Controller) listenForPeers(ctx context.Context) error {
	if c.peerPort != 0 || !c.usesPeerPort() || !c.hostAccepts || c.peers == nil && c.opts.Gateway.Name == "" {
		return nil
	}
	listener, err := peer.Listen(ctx, net.JoinHostPort(c.opts.Address, strconv.Itoa(c.opts.PeerPort)))
	if err != nil {
		return fmt.Errorf("listening on --peer-port: %w", err)
	}
	c.peerPort = listener.Addr().(*net.TCPAddr).AddrPort().Port() //nolint:errcheck // the network is TCP
	o := peer.ServerOptions{
		Identity:  c.identity,
		Directory: c.directory.Load,
		Reviews:   c.opts.Client.AuthenticationV1().TokenReviews(),
		Pool:      WholePool(c.opts.Pool),
		Accept:    c.dialer.ServePeer,
		Metrics:   tunnel.NewMetrics(nil),
		Clock:     c.opts.Clock,
		Logger:    c.opts.Logger, // the host's tunnel counts these flows
	}
	if account := c.opts.Gateway; account.Name != "" {
		o.Gateway = "system:serviceaccount:" + account.Namespace + ":" + account.Name
	}
	c.running.Go(func() { peer.Serve(ctx, listener, o) })
	return nil
}

// record returns the Node's annotation, or nil if it should have none.
func (c *Controller) record() *string {
	if c.tunnels == nil || !c.usesPeerPort() || c.peers == nil && c.peerPort == 0 {
		return nil
	}
	record := peer.Record{Version: peer.RecordVersion, Key: c.identity.Key, PodCIDRs: c.ownCIDRs}
	if c.peerPort != 0 && c.hostAccepts {
		record.Address = netip.AddrPortFrom(c.opts.NodeIP(), c.peerPort)
		if c.site.address.IsValid() && c.peers != nil {
			record.SiteAddress, record.SitePolicy = c.site.address, c.opts.NetworkPolicy
		}
	}
	text, _ := json.Marshal(record) // the type has no value that fails
	return new(string(text))
}

// publish writes the Node's annotation if it differs. Until the pod CIDRs are known, the annotation of the previous process stays.
func (c *Controller) publish(ctx context.Context) {
	node := c.opts.Node()
	if node == nil || c.offReason == nil || c.claimPending || c.opts.Clock.Since(c.publishedAt) < publishPeriod {
		return
	}
	want := c.record()
	if got, ok := node.Annotations[networkpb.AnnotationPeer]; want == nil && !ok || want != nil && got == *want {
		return
	}
	c.publishedAt = c.opts.Clock.Now()
	patch, _ := json.Marshal(map[string]map[string]map[string]*string{"metadata": {"annotations": {networkpb.AnnotationPeer: want}}}) // as above
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	if _, err := c.opts.Client.CoreV1().Nodes().Patch(ctx, node.Name, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		c.publishedAt = c.opts.Clock.Now().Add(apiTimeout) // a slow API server must not stall the loop
		c.opts.Logger.Warn("Failed to publish the node's peer address, will retry", "error", err)
	}
}
