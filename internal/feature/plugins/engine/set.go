// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"log/slog"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/record"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/plugins/engine/csi"
	"github.com/tombolo-dev/tombolo/internal/feature/plugins/engine/deviceplugin"
	"github.com/tombolo-dev/tombolo/internal/feature/plugins/engine/dra"
	"github.com/tombolo-dev/tombolo/internal/feature/plugins/engine/pluginclient"
	"github.com/tombolo-dev/tombolo/internal/feature/plugins/engine/podresources"
	"github.com/tombolo-dev/tombolo/internal/pluginapi"
	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
	"github.com/tombolo-dev/tombolo/lifecycle"
)

// Options configure a Set. All fields except API, CSIPolicy and Registerer are required.
type Options struct {
	// Conn is the connection to the host's optional services.
	Conn grpc.ClientConnInterface
	// API is nil in the offline engine, which has only the host's records.
	API       kubernetes.Interface
	NodeName  string
	CSIPolicy csi.Policy
	// Node returns the cached Node, or nil if there is none.
	Node func() *v1.Node
	// Refresh wakes the workers of pods. It must not block.
	Refresh func(pods []types.UID)
	// Pods returns the pods that may still run, and whether that list is complete. It must not block.
	Pods func() (pods []*v1.Pod, synced bool)
	// ResourcesChanged reports that the result of DeviceResources has changed. It must not block.
	ResourcesChanged func()
	// Warn records a warning event of the Node.
	Warn       func(reason, message string)
	Recorder   record.EventRecorder
	Clock      clock.Clock
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Set is the managers of all plugin types, and the client that they share.
type Set struct {
	client  *pluginclient.Client
	csi     *csi.Manager
	dra     *dra.Manager
	devices *deviceplugin.Manager
	// podResources does not run in the offline engine, which may know only some of the pods.
	podResources *podresources.Publisher
	offline      bool
}

// New returns a Set, which is idle until Run is called.
func New(o Options) *Set {
	s := &Set{client: pluginclient.New(pluginclient.Options{
		Conn:       o.Conn,
		Warn:       o.Warn,
		Clock:      o.Clock,
		Logger:     o.Logger,
		Registerer: o.Registerer,
	})}
	s.dra = dra.New(dra.Options{Client: s.client, API: o.API, NodeName: o.NodeName, Refresh: o.Refresh, Logger: o.Logger})
	s.devices = deviceplugin.New(deviceplugin.Options{
		Client: s.client, Offline: o.API == nil, Node: o.Node, Pods: o.Pods, Refresh: o.Refresh, ResourcesChanged: o.ResourcesChanged,
		Clock: o.Clock, Logger: o.Logger,
	})
	s.podResources, s.offline = podresources.New(podresources.Options{
		Client: s.client,
		Pods:   o.Pods,
		Clock:  o.Clock,
		Logger: o.Logger,
	}), o.API == nil
	s.csi = csi.New(csi.Options{
		Policy:   o.CSIPolicy,
		Client:   s.client,
		API:      o.API,
		NodeName: o.NodeName,
		Node:     o.Node,
		Refresh:  o.Refresh,
		Warn:     o.Warn,
		Recorder: o.Recorder,
		Clock:    o.Clock,
		Logger:   o.Logger,
	})
	return s
}

// ForEngine returns what the engine needs.
func (s *Set) ForEngine() lifecycle.Plugins {
	return lifecycle.Plugins{
		PodsChanged: s.podResources.PodsChanged,
		Supported:   s.client.Supported,
		Volumes:     s.csi,
		Devices:     []pluginapi.DeviceManager{s.devices, s.dra},
	}
}

// DeviceResources returns the extended resources of device plugins. known is false until the host has responded.
func (s *Set) DeviceResources() (capacity, allocatable v1.ResourceList, known bool) {
	return s.devices.Resources()
}

// VolumeStats returns the usage of a pod's CSI volumes. See csi.Manager.Stats.
func (s *Set) VolumeStats(ctx context.Context, pod *v1.Pod) map[string]*statspb.Usage {
	return s.csi.Stats(ctx, pod)
}

// Run runs the client and the managers until ctx is canceled, and waits for them.
func (s *Set) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	if !s.offline {
		wg.Go(func() { s.podResources.Run(ctx) })
	}
	wg.Go(func() { s.devices.Run(ctx) })
	wg.Go(func() { s.csi.Run(ctx) })
	wg.Go(func() { s.dra.Run(ctx) })
	s.client.Run(ctx, map[string]pluginclient.Registrar{
		pluginapi.TypeCSI: s.csi.Register,
		pluginapi.TypeDRA: dra.Register,
	})
}
