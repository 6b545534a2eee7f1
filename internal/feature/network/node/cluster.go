// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/tombolo-dev/tombolo/internal/feature/network/objectcache"
	"github.com/tombolo-dev/tombolo/internal/feature/network/peer"
	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// clusterWatch owns the informers, and the directory of peers that it derives from them.
type clusterWatch struct {
	settings    *Settings
	nodeName    string
	credentials credentials
	statuses    func() ([]*v1.Pod, bool)
	scope       *scopeTracker
	signal      *changeSignal
	running     *sync.WaitGroup
	logger      *slog.Logger

	watcher *watcher // nil until watch has started it
	// peers is nil without the permission or the need to watch Nodes.
	peers       *peer.Watch
	peersDenied bool
	// directory is also read by the peers' connections.
	directory atomic.Pointer[peer.Directory]
	// hostCIDRs is that of the last topology. filtered is what it leaves of the pods in unfiltered.
	hostCIDRs            services.HostCIDRs
	unfiltered, filtered *podindex.Index
}

// watch starts the informers on first use, and waits for their first lists. connected is whether the tunnels run.
func (c *clusterWatch) watch(ctx context.Context, connected bool) error {
	if c.watcher == nil {
		w, err := withCredentials(ctx, c.credentials, func(ctx context.Context, client kubernetes.Interface) (*watcher, error) {
			return newWatcher(ctx, c.credentials.client, client, c.nodeName, c.settings)
		})
		if err != nil {
			return err
		}
		c.start(ctx, w)
	}
	informers := append(c.watcher.others(), c.watcher.services, c.watcher.slices)
	// A denied request is repeated only while traffic flows, so that an API outage does not hold up a reconnection.
	if c.peers == nil && c.settings.watchesNodes() && (!c.peersDenied || connected) {
		peers, err := withCredentials(ctx, c.credentials, peer.NewWatch)
		switch {
		case err == nil:
			c.peers = peers
			peers.Informers().Start(ctx, c.running, c.signal.notify)
		case c.peersDenied:
		case !isDenied(err):
			return err
		default: // Services and the gateway work without this permission
			c.peersDenied = true
			c.logger.Info("Pods cannot reach other Tombolo hosts, or the unlisted ports of headless Services; grant list and watch on nodes and on leases in kube-node-lease", "error", err)
		}
	}
	if c.peers != nil {
		informers = append(informers, c.peers.Informers()...)
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	if err := informers.AwaitSync(ctx); err != nil {
		return err
	}
	if c.watcher.pods != nil {
		if err := c.watcher.pods.AwaitSync(ctx); err != nil {
			return err
		}
	}
	if _, known := c.statuses(); !known { // without them, stale EndpointSlices would take the local backends from the host
		return fmt.Errorf("waiting for the first list of the node's pods: %w", errdefs.ErrUnavailable)
	}
	return nil
}

func (c *clusterWatch) start(ctx context.Context, w *watcher) {
	c.watcher = w
	w.track(c.signal.wake)
	objectcache.Group{w.services, w.slices}.Start(ctx, c.running, func() {})
	w.others().Start(ctx, c.running, c.signal.notify)
	if w.pods != nil {
		w.pods.Start(ctx, c.running, c.signal.notifyPods)
	}
}

// hasPeerRecord reports whether the Node has the peer annotation, as it does from the previous process after a restart.
func (c *clusterWatch) hasPeerRecord() bool {
	if c.peers == nil {
		return false
	}
	object, _, _ := c.peers.Nodes.GetStore().GetByKey(c.nodeName) // a cache returns no error
	node, exists := object.(*v1.Node)
	return exists && node.Annotations[networkpb.AnnotationPeer] != ""
}

// topology is the part of services.Input that a change of a Service or a pod does not affect.
type topology struct {
	serviceCIDRs, peers []netip.Prefix
	site                []*networkpb.SitePeer
	machines            []*v1.Node
	hostCIDRs           services.HostCIDRs
}

// readTopology also updates the directory and the address scope.
func (c *clusterWatch) readTopology(network hostNetwork) topology {
	t := topology{serviceCIDRs: c.watcher.serviceCIDRs()}
	if c.peers != nil {
		t.machines = objectcache.List[*v1.Node](c.peers.Nodes)
		directory := c.peers.Directory(WholePool(c.settings.Pool))
		c.scope.setOtherNodes(directory.Others(c.nodeName), t.machines)
		t.hostCIDRs = c.hostCIDRsOf(t.machines, directory)
		c.hostCIDRs, c.unfiltered = t.hostCIDRs, nil
		if c.directory.Store(directory); c.settings.usesPeerPort(network) {
			t.peers, t.site = directory.Reachable(c.nodeName), network.site.peers(directory, c.nodeName)
		}
	}
	return t
}

// hostCIDRsOf lets each other Tombolo node use the CIDRs that it has claimed, those of its Node's spec, and the allowed ones.
func (c *clusterWatch) hostCIDRsOf(nodes []*v1.Node, directory *peer.Directory) services.HostCIDRs {
	hosts := services.HostCIDRs{}
	for _, node := range nodes {
		if node.Name != c.nodeName && services.IsTombolo(node) {
			assigned, _ := networkpb.Parse(node.Spec.PodCIDRs, netip.ParsePrefix) // the API server validates them
			hosts[node.Name] = slices.Concat(directory.PodCIDRs(node.Name), assigned, c.settings.AllowedHostCIDRs)
		}
	}
	return hosts
}

// pods returns the cached pods at the addresses that count. It returns the same pointer until they or the topology change.
func (c *clusterWatch) pods() *podindex.Index {
	all := c.watcher.pods.Snapshot()
	if all != c.unfiltered {
		c.unfiltered, c.filtered = all, c.hostCIDRs.Filter(all)
	}
	return c.filtered
}
