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
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/network/objectcache"
	"github.com/tombolo-dev/tombolo/internal/feature/network/peer"
	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
)

// clusterWatch owns the informers, and derives from them the directory of the other Tombolo nodes.
type clusterWatch struct {
	settings    *Settings
	nodeName    string
	credentials credentials
	statuses    func() ([]*v1.Pod, bool)
	scope       *scopeTracker
	signal      *changeSignal
	running     *sync.WaitGroup
	clock       clock.Clock
	logger      *slog.Logger

	// watcher and policies are nil until their informers have started. They share allPods, which is nil until one of them needs it.
	watcher  *watcher
	policies *policyWatcher
	allPods  *objectcache.Pods
	// peers is nil without the permission or the need to watch Nodes.
	peers       *peer.Watch
	peersDenied bool
	// directory holds the Tombolo nodes' addresses, keys and pod CIDRs. It is atomic, because connection handlers read it concurrently.
	directory atomic.Pointer[peer.Directory]
	// hostCIDRs holds the CIDRs in which each other Tombolo node may have pod IPs. unfiltered is the last index of all pods, and
	// filtered is that index without the pod IPs that such a node reports outside its CIDRs.
	hostCIDRs            services.HostCIDRs
	unfiltered, filtered *podindex.Index
}

// watchPolicies starts the informers for NetworkPolicy on first use.
func (c *clusterWatch) watchPolicies(ctx context.Context) error {
	if c.policies != nil {
		return nil
	}
	w, err := withCredentials(ctx, c.credentials, func(ctx context.Context, client kubernetes.Interface) (*policyWatcher, error) {
		return newPolicyWatcher(ctx, client, c.nodeName)
	})
	if err != nil {
		return err
	}
	c.policies = w
	w.informers().Start(ctx, c.running, c.signal.notify)
	c.startPods(ctx, w.pods)
	return nil
}

// watch starts the informers for the cluster network on first use. connected is whether the tunnels to the host are up.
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
	// After an RBAC denial, the watch on Nodes is retried only while the tunnels are up, so that an API outage cannot delay a reconnection.
	if c.peers == nil && c.settings.watchesNodes() && (!c.peersDenied || connected) {
		peers, err := withCredentials(ctx, c.credentials, func(ctx context.Context, client kubernetes.Interface) (*peer.Watch, error) {
			return peer.NewWatch(ctx, client, c.clock)
		})
		switch {
		case err == nil:
			c.peers = peers
			peers.Informers().Start(ctx, c.running, c.signal.notify)
		case c.peersDenied:
		case !isDenied(err):
			return err
		default: // Services and the gateway work without the permission to watch Nodes
			c.peersDenied = true
			c.logger.Info("Pods cannot reach other Tombolo hosts, or the unlisted ports of headless Services; grant list and watch on nodes and on leases in kube-node-lease", "error", err)
		}
	}
	return nil
}

// awaitSync waits for the caches of all informers that have started.
func (c *clusterWatch) awaitSync(ctx context.Context) error {
	var informers objectcache.Group
	if c.watcher != nil {
		informers = append(c.watcher.others(), c.watcher.services, c.watcher.slices)
	}
	if c.policies != nil {
		informers = append(informers, c.policies.informers()...)
	}
	if c.peers != nil {
		informers = append(informers, c.peers.Informers()...)
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	if err := informers.AwaitSync(ctx); err != nil {
		return err
	}
	if c.allPods != nil {
		if err := c.allPods.AwaitSync(ctx); err != nil {
			return err
		}
	}
	// Without the statuses of the node's own pods, stale EndpointSlices would remove the host's local Service backends.
	if _, known := c.statuses(); !known {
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
		c.startPods(ctx, w.pods)
	}
}

// startPods starts the watch on all pods, unless one runs already.
func (c *clusterWatch) startPods(ctx context.Context, pods *objectcache.Pods) {
	if c.allPods == nil {
		c.allPods = pods
		pods.Start(ctx, c.running, c.signal.notifyPods)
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

// topology holds the inputs of the Service table that come from Nodes and ServiceCIDRs, and that no change of a Service or pod affects.
type topology struct {
	serviceCIDRs, peers []netip.Prefix
	site                []*networkpb.SitePeer
	ordinaryNodes       []*v1.Node
	hostCIDRs           services.HostCIDRs
}

// readTopology reads the Service CIDRs and the Nodes from the informers. It also updates the directory of Tombolo nodes, and the CIDRs
// against which the host's addresses are validated.
func (c *clusterWatch) readTopology(network hostNetwork) topology {
	t := topology{serviceCIDRs: c.watcher.serviceCIDRs()}
	if c.peers != nil {
		t.ordinaryNodes = typedwatch.Cached[*v1.Node](c.peers.Nodes)
		directory := c.peers.Directory(WholePool(c.settings.Pool))
		c.scope.setOtherNodes(directory.Others(c.nodeName), t.ordinaryNodes)
		t.hostCIDRs = c.hostCIDRsOf(t.ordinaryNodes, directory)
		c.hostCIDRs, c.unfiltered = t.hostCIDRs, nil
		c.directory.Store(directory)
		if c.settings.usesPeerPort(network) {
			t.peers, t.site = directory.Reachable(c.nodeName), network.site.peers(directory, c.nodeName)
		}
	}
	return t
}

// hostCIDRsOf returns the CIDRs in which each other Tombolo node may have pod IPs: those that it has claimed, its
// spec.podCIDRs, and --allowed-host-cidrs.
func (c *clusterWatch) hostCIDRsOf(nodes []*v1.Node, directory *peer.Directory) services.HostCIDRs {
	hosts := services.HostCIDRs{}
	for _, node := range nodes {
		if node.Name != c.nodeName && services.IsTombolo(node) {
			assigned, _ := networkpb.Parse(node.Spec.PodCIDRs, netip.ParsePrefix) // the API server validates spec.podCIDRs
			hosts[node.Name] = slices.Concat(directory.PodCIDRs(node.Name), assigned, c.settings.AllowedHostCIDRs)
		}
	}
	return hosts
}

// pods returns the cached pods, without the IPs that another Tombolo node reports outside its permitted CIDRs. It returns the same pointer
// until the pods or the topology change.
func (c *clusterWatch) pods() *podindex.Index {
	all := c.allPods.Snapshot()
	if all != c.unfiltered {
		c.unfiltered, c.filtered = all, c.hostCIDRs.Filter(all)
	}
	return c.filtered
}
