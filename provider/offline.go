// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/offline/checkpoint"
	offlinenode "github.com/tombolo-dev/tombolo/internal/feature/offline/node"
	offlinepb "github.com/tombolo-dev/tombolo/internal/feature/offline/pb"
	"github.com/tombolo-dev/tombolo/lifecycle"
	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
	"github.com/tombolo-dev/tombolo/provider/podsource"
	"github.com/tombolo-dev/tombolo/provider/statussink"
)

// Offline configures offline operation, in which the host runs the pods while the node is unreachable.
type Offline struct {
	// Enabled needs a tls:// or reverse:// host that was started with --offline-max. An Embedded node does not support it.
	Enabled bool
	// PersistSecrets allows the host to store Secrets encrypted on its disk.
	PersistSecrets bool
}

func (o *Options) checkOffline() error {
	if !o.Offline.Enabled {
		return nil
	}
	if o.frontend != (standalone{}) {
		return errors.New("provider options: Offline restarts the engine after an outage, which virtual-kubelet's controllers do not allow: use provider.Run")
	}
	if target, err := link.ParseTarget(o.Host.Target); err == nil && target.Scheme != link.SchemeTLS && target.Scheme != link.SchemeReverse {
		return fmt.Errorf("provider options: Offline needs a host process that outlives the link, which %s:// lacks: use tls:// or reverse://", target.Scheme)
	}
	return nil
}

// offlineAgent returns nil if offline operation is off.
func (o *Options) offlineAgent(clients *clients, conn *hostconn.Connection) *offlinenode.Agent {
	if !o.Offline.Enabled {
		return nil
	}
	options := offlinenode.Options{
		Host: offlinepb.NewOfflineServiceClient(conn.Extensions), Sink: statussink.New(clients.general, o.Name),
		ListPods: func(ctx context.Context) ([]v1.Pod, error) {
			return podsource.List(ctx, clients.general.CoreV1(), o.Name)
		},
		PodIPBounds:    slices.Concat(o.Network.PodCIDRs, o.Network.AllowedHostCIDRs),
		PersistSecrets: o.Offline.PersistSecrets, Clock: o.Clock, Logger: o.Logger.With("part", "offline"),
	}
	if o.Host.Join.Dir != "" {
		options.CertificateValidity = o.Host.Join.Validity
	}
	return offlinenode.New(options)
}

// offlineSources returns the inputs of the checkpoint, given the options of the node's engine.
func (o *Options) offlineSources(n *assembly, engine *lifecycle.Options) offlinenode.Sources {
	sources := offlinenode.Sources{
		Pods: n.engine.UnfinishedPods, Objects: n.objects, Profiles: engine.Profiles, RuntimeClasses: engine.RuntimeClasses,
		Recorder: n.recorder, Warn: engine.NodePressure.Warn,
		Node: func() *checkpoint.Node {
			node := n.status.Node()
			if node == nil || n.monitor.Facts() == nil {
				return nil
			}
			hostIPs := o.HostIPs
			if n.network != nil && n.network.ReplacesHostIPs() {
				hostIPs = n.network.HostIPs()
			}
			return &checkpoint.Node{
				Name: o.Name, Cluster: o.ClusterID, Labels: node.Labels, Capacity: node.Status.Capacity, Allocatable: node.Status.Allocatable,
				ClusterDNS: o.ClusterDNS, ClusterDomain: o.ClusterDomain, ResolvConf: o.ResolvConf, HostIPs: hostIPs, DetectedIPs: n.monitor.HostIPs(),
				MaxPods: o.MaxPods, MaxParallelStarts: o.MaxParallelStarts, MaxPIDs: o.MaxPIDs, NoPodCgroups: o.NoPodCgroups,
				LimitedSwap: o.LimitedSwap, UnsafeSysctls: o.UnsafeSysctls, Eviction: o.Eviction,
				NetworkPolicy: n.network != nil && o.Network.NetworkPolicy,
			}
		},
	}
	if n.network != nil {
		sources.Network = n.network.Snapshot
	}
	return sources
}

// scopedRegisterer lets the components of the next assembly register the same metrics again.
type scopedRegisterer struct {
	prometheus.Registerer

	mu         sync.Mutex
	collectors []prometheus.Collector
}

// Register implements prometheus.Registerer.
func (r *scopedRegisterer) Register(c prometheus.Collector) error {
	if err := r.Registerer.Register(c); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.collectors = append(r.collectors, c)
	return nil
}

// MustRegister implements prometheus.Registerer.
func (r *scopedRegisterer) MustRegister(collectors ...prometheus.Collector) {
	for _, c := range collectors {
		if err := r.Register(c); err != nil {
			panic(err)
		}
	}
}

func (r *scopedRegisterer) unregisterAll() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.collectors {
		r.Unregister(c)
	}
}
