// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/host"
	"github.com/tombolo-dev/tombolo/internal/feature/eviction/pressure"
	"github.com/tombolo-dev/tombolo/lifecycle/admission"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
	"github.com/tombolo-dev/tombolo/lifecycle/exithook"
	"github.com/tombolo-dev/tombolo/lifecycle/gc"
	"github.com/tombolo-dev/tombolo/lifecycle/image"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/orphan"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/podstore"
	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
	"github.com/tombolo-dev/tombolo/lifecycle/podsync"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
	"github.com/tombolo-dev/tombolo/lifecycle/probe"
	"github.com/tombolo-dev/tombolo/lifecycle/resize"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
	"github.com/tombolo-dev/tombolo/lifecycle/termination"
	"github.com/tombolo-dev/tombolo/lifecycle/volume"
)

// Runtime combines the CRI methods that the engine's components declare.
type Runtime interface {
	pleg.Runtime
	podsync.Runtime
	termination.Runtime
	image.Runtime
	gc.Runtime
	probe.Runtime
	resize.Runtime
	exithook.Runtime
}

// Options configure New. Source, Runtime, Host, Machine, Objects, Sink, Recorder, Identity and Clock are required.
type Options struct {
	Source  PodSource
	Runtime Runtime
	Host    host.Host
	Machine Machine
	// LastSeen, if set, returns when data last arrived from the host. It dates a link outage from its start instead of its detection.
	LastSeen func() time.Time
	// Heard is used if LastSeen is nil.
	//
	// Deprecated: Use LastSeen.
	Heard    func() time.Time
	Objects  Objects
	Sink     status.Sink
	Recorder record.EventRecorder
	Identity cri.Identity
	// ClusterDNS and ClusterDomain are the kubelet settings of the same names.
	ClusterDNS    []string
	ClusterDomain string
	// DiscoverDNS is podsync.Options.DiscoverDNS. It may be nil.
	DiscoverDNS func(ctx context.Context) (servers []string, domain string, err error)
	// ResolvConf is podsync.Options.ResolvConf.
	ResolvConf podsync.ResolvConf
	// DiscoverHostDNS and AwaitNetwork are those of podsync.Options. They may be nil.
	DiscoverHostDNS func(ctx context.Context) (servers []string, domain string, err error)
	AwaitNetwork    func(ctx context.Context, uid types.UID, ips []string) error
	// CheckPodIP, if set, returns why a sandbox's IP is rejected. That IP is in neither the pod's status nor PodIPs, but its containers
	// run. An Unavailable error postpones the decision until Refresh. It must not block.
	CheckPodIP func(uid types.UID, ip netip.Addr) error
	// Unreachable, if set, reports whether the cluster has no path to the pods. Their Ready condition is then false in the API, so that
	// they leave their Services. It must not block.
	Unreachable func() bool
	// MaxPods is the maximum number of active pods. Zero means the Node's allocatable pod count, and a negative value none.
	MaxPods int
	// MaxParallelStarts limits how many new pods start concurrently. Zero means podsync.DefaultParallelStarts.
	MaxParallelStarts int
	// MaxParallelPulls limits concurrent image pulls. Zero means no limit.
	MaxParallelPulls int
	// ReuseImages restarts containers without the registry and without pull secrets. It sets podsync.Options.ReuseImages and
	// image.Options.SecretsByName.
	ReuseImages bool
	// CredentialProviders describes the host's image credential providers. It may be nil.
	CredentialProviders image.CredentialProviders
	// Profiles provides the Localhost seccomp profiles that are stored with the node process. It may be nil.
	Profiles podsync.Profiles
	// NoPodCgroups disables pod and QoS cgroups and leaves cgroup placement to the runtime.
	NoPodCgroups bool
	// MaxPIDs is the per-pod PID limit. Zero means no limit.
	MaxPIDs int64
	// LimitedSwap gives the containers of Burstable pods a share of the host's swap. See cri.Swap.
	LimitedSwap bool
	// UnsafeSysctls lists the sysctls that pods may set in addition to the safe ones. See admission.ValidateSysctlPattern.
	UnsafeSysctls []string
	// NodePressure, if set, enables node-pressure eviction.
	NodePressure *NodePressure
	// Plugins provides devices and volumes from plugins. With the zero value, pods that need plugins are rejected.
	Plugins Plugins
	// RuntimeClasses looks up the cluster's RuntimeClasses. If it is nil, no RuntimeClass exists.
	RuntimeClasses podsync.RuntimeClasses
	// Admit, if set, is an admission check that precedes the built-in ones.
	Admit admission.Handler
	// Node, if set, returns the cached Node object, or nil if there is none yet. Admission checks pods against it.
	Node       func() *v1.Node
	Clock      clock.WithTicker
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

func (o *Options) validate() error {
	var errs []error
	for name, missing := range map[string]bool{
		"Source": o.Source == nil, "Runtime": o.Runtime == nil, "Host": o.Host == nil, "Machine": o.Machine == nil,
		"Objects": o.Objects == nil,
		"Sink":    o.Sink == nil, "Recorder": o.Recorder == nil, "Clock": o.Clock == nil,
		"Identity": o.Identity.Cluster == "" || o.Identity.Node == "",
	} {
		if missing {
			errs = append(errs, errors.New("lifecycle options: "+name+" is required"))
		}
	}
	return errors.Join(errs...)
}

// Engine runs the pods of one node.
type Engine struct {
	opts       Options
	log        *slog.Logger
	clock      clock.WithTicker
	pods       *podstore.Store
	pleg       *pleg.PLEG
	status     *status.Manager
	sync       *podsync.Syncer
	images     *image.Manager
	term       *termination.Terminator
	exits      *exithook.Runner
	volumes    *volume.Manager
	probes     *probe.Manager
	resizes    *resize.Manager
	evict      *evict.Manager
	pressure   *pressure.Manager // nil without Options.NodePressure
	evicted    evictions
	gc         *gc.Collector
	messages   *messages
	published  published
	podIPs     podIPs
	refresh    *refreshes
	qosCgroups qosCgroups
	metrics    *metrics

	// Run creates workers and orphans, because the pod workers are bound to its context.
	workers *podworker.Workers
	orphans *orphan.Manager

	// admitHandlers run in order for every new pod. The first rejection wins.
	admitHandlers admission.Handlers
	// preemptions holds the victims that each critical pod waits for. Only the sync loop uses it.
	preemptions map[types.UID][]types.UID
	// podCleanups release a component's per-pod state. They run in order in the sync loop once a pod is gone, and must not block.
	podCleanups []func(types.UID)

	// shuttingDown is set while ShutDown runs.
	shuttingDown atomic.Bool

	lastHeartbeat atomic.Pointer[time.Time] // nil until the sync loop starts
	initialGC     sync.Once                 // collects the garbage that the previous node process left behind
}

// New returns an Engine, which is idle until Run is called.
func New(o Options) (*Engine, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.LastSeen == nil {
		o.LastSeen = o.Heard
	}
	e := &Engine{
		opts: o, log: o.Logger, clock: o.Clock, pods: podstore.New(), admitHandlers: admission.DefaultHandlers(),
		messages: newMessages(o.Host), refresh: newRefreshes(), metrics: newMetrics(o.Registerer),
		published: published{last: map[types.UID]*cri.PodStatus{}, newSandbox: map[types.UID]bool{}},
		podIPs:    podIPs{byPod: map[types.UID]observedIPs{}},
		evicted:   evictions{pods: map[types.UID]*status.Failure{}}, preemptions: map[types.UID][]types.UID{},
	}
	e.admitHandlers = append(admission.Handlers{e.checkShutdown}, e.admitHandlers...)
	if o.Admit != nil {
		e.admitHandlers = append(admission.Handlers{o.Admit}, e.admitHandlers...)
	}
	e.assemble()
	return e, nil
}

// parallelVolumes is how many volumes of one pod share a round trip to the host.
const parallelVolumes = 8

// assemble creates and wires the engine's components.
func (e *Engine) assemble() {
	o := e.opts
	e.pleg = pleg.New(pleg.Options{
		Runtime: o.Runtime, Watcher: o.Host, Labels: o.Identity.Labels(), Clock: o.Clock, Logger: part(o.Logger, "pleg"),
		Registerer: o.Registerer,
	})
	e.status = status.NewManager(status.Options{
		Sink: o.Sink, CouldHaveRunningContainers: e.couldHaveRunningContainers, Clock: o.Clock,
		Logger: part(o.Logger, "status"), Registerer: o.Registerer,
	})
	e.term = termination.New(termination.Options{
		Runtime: o.Runtime, Hooks: o.Host, PodIP: e.podIP, Clock: o.Clock, LastSeen: o.LastSeen, Recorder: o.Recorder,
		Logger: part(o.Logger, "termination"), Registerer: o.Registerer,
	})
	e.volumes = volume.New(volume.Options{
		Dirs: o.Host, Files: o.Host, Objects: o.Objects, Claims: o.Objects, Bundles: o.Objects, Keys: o.Objects, NodeLabels: e.nodeLabels,
		CSI: o.Plugins.Volumes, Parallel: parallelVolumes, Allocatable: e.allocatable, Recorder: o.Recorder, Clock: o.Clock,
	})
	e.images = image.New(image.Options{
		Images: o.Runtime, Records: o.Host, Secrets: o.Objects, MaxParallelPulls: o.MaxParallelPulls, Clock: o.Clock, Recorder: o.Recorder,
		SecretsByName: o.ReuseImages, Providers: o.CredentialProviders, Logger: part(o.Logger, "image"), Registerer: o.Registerer,
	})
	e.probes = probe.New(probe.Options{
		Runtime: o.Runtime, Prober: o.Host, Cache: e.pleg, PodIP: e.podIP, Clock: o.Clock, Recorder: o.Recorder,
		Starting: func(pod *v1.Pod, cs *cri.ContainerStatus) bool { return e.sync.AwaitsPostStart(pod, cs) },
		Logger:   part(o.Logger, "probe"), Registerer: o.Registerer,
	})
	e.resizes = resize.New(resize.Options{Clock: o.Clock, Recorder: o.Recorder, Runtime: o.Runtime})
	var cgroups podsync.Cgroups
	if !o.NoPodCgroups {
		cgroups = o.Host
	}
	e.sync = podsync.New(podsync.Options{
		Runtime: o.Runtime, Images: e.images, Volumes: e.volumes, Files: o.Host, Profiles: o.Profiles, FileSets: o.Host, Users: o.Host, Killer: e.term, Logs: o.Host, Hooks: o.Host,
		Probes: e.probes, Status: e.status.Get, Cgroups: cgroups, Resizer: e.resizes, SandboxReady: e.sandboxReady, Identity: o.Identity, Facts: o.Machine.Facts,
		Objects: o.Objects, HostIPs: o.Machine.HostIPs, Node: o.Node, RuntimeClasses: o.RuntimeClasses,
		ClockOffset: o.Machine.ClockOffset, MaxParallelStarts: o.MaxParallelStarts,
		ClusterDNS: o.ClusterDNS, ClusterDomain: o.ClusterDomain, DiscoverDNS: o.DiscoverDNS, SandboxIPs: e.recordPodIPs, Clock: o.Clock, Recorder: o.Recorder,
		DiscoverHostDNS: o.DiscoverHostDNS, AwaitNetwork: o.AwaitNetwork, Devices: o.Plugins.Devices,
		MaxPIDs: o.MaxPIDs, LimitedSwap: o.LimitedSwap, ResolvConf: o.ResolvConf, ReuseImages: o.ReuseImages,
		Logger: part(o.Logger, "podsync"), Registerer: o.Registerer,
	})
	e.exits = exithook.New(exithook.Options{
		Runtime: o.Runtime, Hooks: o.Host, Cache: e.pleg, Configure: e.sync.ExitHookConfig, PodIP: e.podIP, Clock: o.Clock, Recorder: o.Recorder,
		ClockOffset: o.Machine.ClockOffset, Logger: part(o.Logger, "exithook"), Registerer: o.Registerer,
	})
	e.gc = gc.New(gc.Options{
		Runtime: o.Runtime, Logs: o.Host, Dirs: collectedDirs{e}, Reclaimable: e.reclaimable, Recorder: o.Recorder, Clock: o.Clock,
		Pods: func(uid types.UID) (removable, known bool) { return e.orphans.Removable(uid) },
		Node: &v1.ObjectReference{Kind: "Node", Name: o.Identity.Node}, Logger: part(o.Logger, "gc"),
	})
	e.evict = evict.New(evict.Options{
		Usage: o.Host, Pods: e.evictablePods, Evict: e.evictPod, Clock: o.Clock, Logger: part(o.Logger, "evict"), Registerer: o.Registerer,
	})
	if o.NodePressure != nil {
		e.pressure = e.newPressureManager(o.NodePressure)
	}
	e.podCleanups = []func(types.UID){
		e.messages.forget, e.sync.Forget, e.term.Forget, e.exits.Forget, e.probes.Remove, e.published.forget, e.evicted.forget, o.Objects.Forget,
		e.podIPs.forget,
	}
}

func part(l *slog.Logger, name string) *slog.Logger { return l.With("part", name) }

// Run runs the engine until ctx is canceled and returns after all its goroutines have exited. Containers keep running.
func (e *Engine) Run(ctx context.Context) error {
	e.workers = podworker.New(ctx, podworker.Options{
		Steps: e, Cache: e.pleg, Clock: e.clock, LastSeen: e.opts.LastSeen, Warn: e.warn,
		Logger: part(e.log, "podworker"), Registerer: e.opts.Registerer,
	})
	e.orphans = orphan.New(orphan.Options{
		Pods: e.pods, Workers: e.workers, PLEG: e.pleg, GetLive: e.opts.Source.Live, Stop: e.SyncTerminatingRuntimePod,
		Collect: e.gc.Collect, Grace: removedGrace, Killed: e.metrics.orphans, Clock: e.clock, Logger: e.log,
	})
	var wg sync.WaitGroup
	for _, run := range []func(context.Context){e.opts.Source.Run, e.pleg.Run, e.status.Run, e.gc.Run, e.probes.Run, e.evict.Run, e.images.Run} {
		wg.Go(func() { run(ctx) })
	}
	if e.pressure != nil {
		wg.Go(func() { e.pressure.Run(ctx) })
	}
	if e.opts.Unreachable != nil {
		wg.Go(func() { e.followReachability(ctx) })
	}
	e.syncLoop(ctx, &wg)
	wg.Wait()
	e.workers.Wait()
	return nil
}

func (e *Engine) warn(pod *v1.Pod, reason, message string) {
	e.opts.Recorder.Event(pod, v1.EventTypeWarning, reason, message)
}
