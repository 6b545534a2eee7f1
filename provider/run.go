// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/cri"
	evictionengine "github.com/tombolo-dev/tombolo/internal/feature/eviction/engine"
	imagecredsengine "github.com/tombolo-dev/tombolo/internal/feature/imagecreds/engine"
	networknode "github.com/tombolo-dev/tombolo/internal/feature/network/node"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/agents"
	offlinenode "github.com/tombolo-dev/tombolo/internal/feature/offline/node"
	pluginsengine "github.com/tombolo-dev/tombolo/internal/feature/plugins/engine"
	resolvconfengine "github.com/tombolo-dev/tombolo/internal/feature/resolvconf/engine"
	shutdownnode "github.com/tombolo-dev/tombolo/internal/feature/shutdown/node"
	"github.com/tombolo-dev/tombolo/lifecycle"
	"github.com/tombolo-dev/tombolo/lifecycle/podsync"
	"github.com/tombolo-dev/tombolo/provider/events"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
	"github.com/tombolo-dev/tombolo/provider/kubeletapi"
	"github.com/tombolo-dev/tombolo/provider/machine"
	"github.com/tombolo-dev/tombolo/provider/nodestatus"
	"github.com/tombolo-dev/tombolo/provider/objects"
	"github.com/tombolo-dev/tombolo/provider/staticpods"
)

// closeTimeout bounds closing the host connection. With an in-process host, running lifecycle hooks get this long to finish.
const closeTimeout = 5 * time.Second

// Run runs one node until ctx is canceled, and then returns nil and leaves the pods on the host running. It waits indefinitely
// for the API server and the host. It returns an error if the options are unusable (for example, a port in use or an
// unreadable certificate) or if the kubelet API server fails.
func Run(ctx context.Context, o Options) (err error) {
	if err := o.complete(); err != nil {
		return err
	}
	listener, err := o.frontend.listen(ctx, &o)
	if err != nil {
		return err
	}
	defer listener.Close()
	conn, err := hostconn.Connect(o.Host)
	if err != nil {
		return err
	}
	defer func() {
		closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
		defer cancel()
		err = errors.Join(err, conn.Close(closing))
	}()
	account, err := o.accountClient()
	if err != nil {
		return err
	}
	certificates, err := o.obtainIdentity(ctx)
	if err != nil {
		return ignoreCanceled(ctx, err)
	}
	defer certificates.stop()
	clients, err := newClients(o.Kubernetes, o.Version)
	if err != nil {
		return err
	}
	clients.account = account
	if err := o.discover(ctx, clients); err != nil {
		return ignoreCanceled(ctx, err)
	}
	offline := o.offlineAgent(clients, conn)
	for {
		n := &assembly{frontend: o.frontend, certificates: certificates, offline: offline, metrics: &scopedRegisterer{Registerer: o.Registry}}
		if err := o.runAssembly(ctx, n, clients, conn, listener); !errors.Is(err, offlinenode.ErrStandby) {
			return ignoreCanceled(ctx, err)
		}
		n.metrics.unregisterAll()
		offline.Resume(ctx)
		if listener, err = o.frontend.listen(ctx, &o); err != nil {
			return ignoreCanceled(ctx, err)
		}
	}
}

// runAssembly creates the node's components and runs them until ctx is canceled or one of them fails.
func (o *Options) runAssembly(ctx context.Context, n *assembly, clients *clients, conn *hostconn.Connection, listener net.Listener) error {
	defer listener.Close()
	if err := n.certificates.prepare(o, clients); err != nil {
		return err
	}
	n.recorder = events.Start(ctx, clients.events.CoreV1(), o.Name, o.Logger.With("part", "events"))
	defer n.recorder.Stop()
	if err := o.assemble(n, clients, conn, listener); err != nil {
		return err
	}
	n.address = func(ctx context.Context) { o.address.run(ctx, o.Clock, o.Logger) }
	n.certificates.reportTo(n.status.Event)
	o.Health.assembled(n)
	return n.run(ctx)
}

// ignoreCanceled drops an error caused by the cancellation of ctx, which is a normal shutdown.
func ignoreCanceled(ctx context.Context, err error) error {
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

// discover determines the node IP and the cluster ID unless they are configured.
func (o *Options) discover(ctx context.Context, clients *clients) error {
	if o.address = fixedAddress(o.NodeIP, o.Listen); o.address == nil {
		o.address = &address{find: o.detectNodeIP}
		err := retryUntilSuccess(ctx, o.Clock, o.Logger, "a route to the API server, to detect the node IP (or set --node-ip)", o.address.refresh)
		if err != nil {
			return err
		}
	}
	if o.ClusterID == "" {
		return retryUntilSuccess(ctx, o.Clock, o.Logger, "the API server, to read the cluster ID (or set --cluster-id)", func(ctx context.Context) error {
			id, err := clusterID(ctx, clients.general, o.Name)
			o.ClusterID = id
			return err
		})
	}
	return nil
}

// assembly holds the components of one node. The node replaces it when it takes the pods back from the host's standby.
type assembly struct {
	frontend frontend
	monitor  *machine.Monitor
	objects  *objects.Objects
	engine   *lifecycle.Engine
	status   *nodestatus.Controller
	api      *kubeletapi.Server
	recorder *events.Recorder
	network  *networknode.Controller // nil if Options.Network is unset

	plugins      *pluginsengine.Set
	certificates *certificates
	address      func(context.Context) // keeps the node IP up to date
	shutdown     *shutdownnode.Manager // nil if graceful shutdown is off
	metrics      *scopedRegisterer

	offline        *offlinenode.Agent // nil if offline operation is off
	offlineSources offlinenode.Sources
}

// assemble creates the node's components and wires them together.
func (o *Options) assemble(n *assembly, clients *clients, conn *hostconn.Connection, listener net.Listener) error {
	identity := cri.Identity{Cluster: o.ClusterID, Node: o.Name}
	conn.Introduce(fmt.Sprintf("node %s of cluster %s", identity.Node, identity.Cluster))
	runtime := cri.NewClient(conn.CRI, cri.ClientOptions{Identity: identity, Observer: cri.NewMetrics(n.metrics), Clock: o.Clock})
	resolv := resolvconfengine.NewSource(conn.Extensions, o.ResolvConf)
	n.monitor = machine.New(machine.Options{
		Target: conn.Target, Link: func() (time.Time, error) { state := conn.State(); return state.Since, state.Err },
		Heard: conn.LastSeen, HostIPs: o.HostIPs,
		Facts: resolv.Facts(conn.Host), Runtime: runtime, Clock: o.Clock, Logger: o.Logger.With("part", "machine"), Registerer: n.metrics,
	})
	n.status = nodestatus.New(nodestatus.Options{
		Config: nodestatus.Config{
			Name: o.Name, ProviderID: o.ProviderID, Labels: o.Labels, Taints: o.Taints, NodeIP: o.address.get, SecondaryNodeIP: o.SecondaryNodeIP, AddressType: o.AddressType, Port: port(listener), MaxPods: o.MaxPods, Capacity: o.Capacity,
			ClusterDomain: o.ClusterDomain, ResolvConf: resolv.Path, KubeletVersion: nodestatus.KubeletVersion(o.Version), ClusterID: o.ClusterID,
			Eviction: o.Eviction,
		},
		TellPodRanges: runtime.SetPodCIDRs, External: o.frontend.nodeController(),
		Machine: n.monitor, Engine: n.engineReady,
		Pressure: func() []v1.NodeConditionType { return n.engine.Pressure() },
		Devices:  func() (capacity, allocatable v1.ResourceList, known bool) { return n.plugins.DeviceResources() },
		Client:   clients.heartbeat, Watches: clients.general, Recorder: n.recorder, Clock: o.Clock, Logger: o.Logger.With("part", "node"),
	})
	n.objects = objects.New(objects.Options{
		Client: clients.objects, Node: o.Name, Changed: func(pods []types.UID) { n.engine.Refresh(pods); n.changed() },
		Event: func(pod *v1.Pod, reason, message string) { n.recorder.Event(pod, v1.EventTypeWarning, reason, message) },
		Clock: o.Clock, Logger: o.Logger.With("part", "objects"), Registerer: n.metrics,
	})
	sources := o.podSources(n, clients, runtime)
	provider := New(sources)
	provider.observer = n
	var profiles podsync.Profiles
	if o.SeccompProfileDir != "" {
		profiles = profileDir(o.SeccompProfileDir)
	}
	var err error
	var discoverDNS, discoverHostDNS func(context.Context) ([]string, string, error)
	var awaitNetwork func(context.Context, types.UID, []string) error
	if n.network, err = o.networkController(n, clients, conn, listener); err != nil {
		return err
	} else if n.network != nil {
		discoverDNS, discoverHostDNS, awaitNetwork = n.network.ClusterDNS, n.network.HostDNS, n.network.AwaitNetwork
	}
	n.plugins = o.pluginSet(n, clients, conn)
	engine := lifecycle.Options{
		Source: provider, Runtime: runtime, Host: conn.Host, Machine: n.monitor, LastSeen: conn.LastSeen, Objects: n.objects,
		Sink:     &staticpods.Sink{Base: o.frontend.statusSink(o, clients), Mux: sources},
		Recorder: n.recorder, Identity: identity, ClusterDNS: o.ClusterDNS, ClusterDomain: o.ClusterDomain, MaxPods: o.MaxPods,
		MaxParallelStarts: o.MaxParallelStarts, MaxParallelPulls: cmp.Or(o.MaxParallelPulls, DefaultParallelPulls), Profiles: profiles, NoPodCgroups: o.NoPodCgroups, UnsafeSysctls: o.UnsafeSysctls,
		MaxPIDs: o.MaxPIDs, LimitedSwap: o.LimitedSwap, DiscoverDNS: discoverDNS, CredentialProviders: imagecredsengine.NewClient(conn.Extensions),
		ResolvConf:      podsync.ResolvConf{Read: resolv.Reader(), None: resolv.Path == ""},
		DiscoverHostDNS: discoverHostDNS, AwaitNetwork: awaitNetwork, Plugins: n.plugins.ForEngine(),
		NodePressure: &lifecycle.NodePressure{
			Policy: o.Eviction, Stats: runtime, ReclaimImages: func(ctx context.Context) error { return evictionengine.ReclaimImages(ctx, conn.Extensions) },
			Warn: func(reason, message string) { n.status.Event(v1.EventTypeWarning, reason, message) },
		},
		RuntimeClasses: newRuntimeClasses(clients.general.NodeV1()), Node: n.status.Node, Clock: o.Clock, Logger: o.Logger, Registerer: n.metrics,
	}
	if n.network != nil {
		engine.Machine, engine.Unreachable = networkedMachine{n.monitor, n.network}, n.network.Unreachable
		engine.Admit = agents.Handler(n.network.BuiltIn)
		engine.CheckPodIP = n.network.CheckPodIP
	}
	if n.engine, err = lifecycle.New(engine); err != nil {
		return err
	}
	n.offlineSources = o.offlineSources(n, &engine)
	n.shutdown = o.shutdownManager(n, conn)
	provider.SetView(n.engine)
	n.api, err = o.kubeletAPI(n, clients, conn, runtime, listener)
	return err
}

// changed reports a change of a pod or of an object that it references.
func (n *assembly) changed() {
	if n.offline != nil {
		n.offline.Changed()
	}
}

func (o *Options) podSources(n *assembly, clients *clients, runtime *cri.Client) *staticpods.Mux {
	return staticpods.New(staticpods.Options{
		API: o.frontend.podSource(o, clients),
		Dir: o.StaticPods.Dir, URL: o.StaticPods.URL, Header: o.StaticPods.Header, Existing: existingPods(runtime),
		NodeName: o.Name, Node: n.status.Node, MayRun: func(uid types.UID) bool { return n.engine.MayRun(uid) },
		Phase: func(uid types.UID) v1.PodPhase {
			status, _ := n.engine.Status(uid)
			return status.Phase
		},
		Client: clients.general, Recorder: n.recorder, Clock: o.Clock, Logger: o.Logger.With("part", "static-pods"),
	})
}

func (o *Options) kubeletAPI(n *assembly, clients *clients, conn *hostconn.Connection, runtime *cri.Client, listener net.Listener) (*kubeletapi.Server, error) {
	tls := o.TLS
	tls.Addresses = append([]string{o.address.get().String()}, tls.Addresses...)
	if o.SecondaryNodeIP.IsValid() {
		tls.Addresses = append(tls.Addresses, o.SecondaryNodeIP.String())
	}
	return kubeletapi.New(kubeletapi.Options{
		NodeName: o.Name, Listener: listener, TLS: tls, Reviews: clients,
		Pods: n.engine, PodsKnown: n.engine.Synced, Observed: n.engine.Observed, Runtime: runtime, Logs: conn.Host, Streams: conn.Host,
		PodLogsDir: n.podLogsDir, HostTime: n.monitor.HostTime, LinkDown: n.monitor.LinkDown,
		SyncLoop: func(*http.Request) error { return n.engine.Healthy() },
		Stats:    runtime.ListStats, SandboxStats: runtime.ListSandboxStats, Facts: n.monitor.Facts,
		VolumeStats: n.plugins.VolumeStats, HostServices: conn.Extensions, Config: o.configz(n, listener), Version: nodestatus.KubeletVersion(o.Version), Debug: o.Debug,
		Gatherer: o.Registry, Clock: o.Clock, Logger: o.Logger.With("part", "kubelet-api"), Registerer: n.metrics,
	})
}

// podLogsDir returns the pod log directory on the host, or "" until the host has reported it.
func (n *assembly) podLogsDir() string {
	if facts := n.monitor.Facts(); facts != nil {
		return facts.PodLogsDir
	}
	return ""
}

// run runs all components until ctx is canceled or one fails, and waits for them to exit.
func (n *assembly) run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { n.monitor.Run(ctx); return nil })
	group.Go(func() error { n.address(ctx); return nil })
	group.Go(func() error { n.status.Run(ctx); return nil })
	group.Go(func() error { n.objects.Run(ctx); return nil })
	group.Go(func() error { n.plugins.Run(ctx); return nil })
	group.Go(func() error { return n.engine.Run(ctx) })
	group.Go(func() error { return n.api.Run(ctx) })
	group.Go(func() error { return n.frontend.run(ctx, n) })
	group.Go(func() error { return n.certificates.run(ctx) })
	if n.shutdown != nil {
		group.Go(func() error { n.shutdown.Run(ctx); return nil })
	}
	if n.network != nil {
		group.Go(func() error { n.network.Run(ctx); return nil })
	}
	if n.offline != nil {
		group.Go(func() error { return n.offline.Run(ctx, n.offlineSources) })
	}
	return group.Wait()
}

func port(listener net.Listener) int32 {
	if addr, ok := listener.Addr().(*net.TCPAddr); ok {
		return int32(addr.AddrPort().Port())
	}
	return 0
}
