// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"log/slog"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/poll"
	"github.com/tombolo-dev/tombolo/lifecycle/admission"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
	"github.com/tombolo-dev/tombolo/lifecycle/evict/pressure"
	"github.com/tombolo-dev/tombolo/lifecycle/exithook"
	"github.com/tombolo-dev/tombolo/lifecycle/gc"
	"github.com/tombolo-dev/tombolo/lifecycle/image"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/orphan"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/podstore"
	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/podsync"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
	"github.com/tombolo-dev/tombolo/lifecycle/probe"
	"github.com/tombolo-dev/tombolo/lifecycle/resize"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
	"github.com/tombolo-dev/tombolo/lifecycle/termination"
	"github.com/tombolo-dev/tombolo/lifecycle/volume"
)

// parallelVolumes is how many volumes of one pod share a round trip to the host.
const parallelVolumes = 8

// quietDigestPeriod is the PLEG's digest period with Options.Polls. The first digest after a change does not count as an observation,
// so two periods must stay below the PLEG's relist threshold of three minutes.
const quietDigestPeriod = time.Minute

// Three pairs of components call each other. One side of each pair is bound after both exist, and before any goroutine starts:
//
//   - The pod workers run the steps, which query the workers. Run passes the steps to Workers.Start.
//   - The syncer reads probe results, and probes wait for the syncer's postStart hooks.
//   - The pressure manager collects pods, and the collector checks for disk pressure.

// lateProbeResults lets the syncer exist before the probe manager.
type lateProbeResults struct{ podrules.ProbeResults }

// assemble creates the engine's components in dependency order. Each function gets the components that it needs as arguments.
func assemble(o Options) *Engine {
	recorder, metrics := eventRecorder{o.Recorder}, newMetrics(o.Registerer)
	view := newPodView(o)
	statuses := status.NewManager(status.Options{
		Sink: o.Sink, CouldHaveRunningContainers: view.couldHaveRunningContainers, Clock: o.Clock,
		Logger: part(o.Logger, "status"), Registerer: o.Registerer,
	})
	killer := &podKiller{podView: view, recorder: recorder, log: o.Logger}
	dirs := &substitutedDirs{PodDirs: o.Host, clock: o.Clock, log: o.Logger, requested: sets.New[types.UID]()}
	limits, nodePressure, collector := newReclaimers(o, view, killer, dirs)
	images := image.New(image.Options{
		Images: o.Runtime, Records: o.Host, Secrets: o.Objects, MaxParallelPulls: o.MaxParallelPulls, Clock: o.Clock, Recorder: o.Recorder,
		SecretsByName: o.ReuseImages, Providers: o.CredentialProviders, Logger: part(o.Logger, "image"), Registerer: o.Registerer,
	})
	steps := newPodSteps(o, view, statuses, killer, images, collector, metrics)
	orphans := orphan.New(orphan.Options{
		Pods: view.pods, Workers: view.workers, PLEG: view.pleg, GetLive: o.Source.Live, Stop: steps.stopper.stopStray,
		Collect: collector.Collect, StrayGrace: strayGrace, Killed: metrics.orphans, Clock: o.Clock, Logger: o.Logger,
	})
	beat := &heartbeat{clock: o.Clock}
	shutdown := &shutdownManager{
		podView: view, status: statuses, killer: killer, heartbeat: beat,
		volumes: o.Plugins.Volumes, clock: o.Clock, log: o.Logger,
	}
	facts := admissionFacts(o, view, nodePressure)
	handlers := slices.Concat(o.Admit, admission.Handlers{shutdown.check}, admission.DefaultHandlers())
	loops := []func(context.Context){o.Source.Run, view.pleg.Run, statuses.Run, collector.Run, steps.probes.Run, limits.Run, images.Run}
	if nodePressure != nil {
		loops = append(loops, nodePressure.Run)
	}
	if o.Unreachable != nil {
		r := &reachability{unreachable: o.Unreachable, pods: view.pods, pleg: view.pleg, status: statuses, clock: o.Clock, log: o.Logger}
		loops = append(loops, r.run)
	}
	return &Engine{
		opts: o, log: o.Logger, clock: o.Clock, recorder: recorder, metrics: metrics,
		podView: view, status: statuses, substitutedDirs: dirs, images: images,
		probes: steps.probes, exits: steps.exits, gc: collector, orphans: orphans, pressure: nodePressure,
		killer: killer, podIPs: steps.publisher.podIPs, publisher: steps.publisher, steps: steps, shutdown: shutdown,
		admitter: &admitter{
			handlers: handlers, first: o.Admit, facts: facts, podView: view, status: statuses, killer: killer,
			recorder: recorder, metrics: metrics, preemptions: map[types.UID][]types.UID{},
		},
		resizeAdmitter: &resizeAdmitter{podView: view, facts: facts, machine: o.Machine, settings: o.Settings},
		qosCgroups:     &qosCgroups{host: o.Host, noPodCgroups: o.Settings.NoPodCgroups, polls: o.Polls, clock: o.Clock, log: o.Logger},
		refresh:        newRefreshes(), heartbeat: beat, loops: loops,
		podCleanups: []func(types.UID){
			steps.publisher.messages.byID.Forget, steps.sync.Forget, steps.stopper.term.Forget, steps.exits.Forget, steps.probes.Remove,
			steps.publisher.published.forget, killer.failures.Forget, o.Objects.Forget, steps.publisher.podIPs.forget,
		},
	}
}

// newPodView creates the components that hold the desired and the observed state of pods.
func newPodView(o Options) *podView {
	var digestPeriod time.Duration
	if o.Polls != (poll.Schedule{}) {
		digestPeriod = quietDigestPeriod
	}
	cache := pleg.New(pleg.Options{
		Runtime: o.Runtime, Batches: o.Batches, Watcher: o.Host, Labels: o.Identity.Labels(), DigestPeriod: digestPeriod,
		Clock: o.Clock, Logger: part(o.Logger, "pleg"), Registerer: o.Registerer,
	})
	workers := podworker.New(podworker.Options{
		Cache: cache, Clock: o.Clock, LinkDown: o.LinkDown, Warn: eventRecorder{o.Recorder}.warn,
		Logger: part(o.Logger, "podworker"), Registerer: o.Registerer,
	})
	resizes := resize.New(resize.Options{Clock: o.Clock, Recorder: o.Recorder, Runtime: o.Runtime})
	return &podView{pods: podstore.New(), workers: workers, resizes: resizes, pleg: cache}
}

// newReclaimers creates the components that free the host's resources. The pressure manager is nil without Options.NodePressure.
func newReclaimers(o Options, view *podView, killer *podKiller, dirs gc.Dirs) (*evict.Manager, *pressure.Manager, *gc.Collector) {
	recorder, log := eventRecorder{o.Recorder}, part(o.Logger, "evict")
	limits := evict.New(evict.Options{
		Usage: o.Host, Pods: view.evictable, Evict: killer.evictOverLimit, Polls: o.Polls,
		Clock: o.Clock, Logger: log, Registerer: o.Registerer,
	})
	evictor := &pressureEvictor{podView: view, killer: killer, limits: limits, recorder: recorder, clock: o.Clock}
	var nodePressure *pressure.Manager
	if p := o.NodePressure; p != nil {
		evictor.reclaimImages = p.ReclaimImages
		nodePressure = pressure.New(pressure.Options{
			Policy: p.Policy, Facts: o.Machine.Facts, Host: o.Host, Stats: p.Stats, Pods: view.rankable,
			ReclaimDisk: evictor.reclaimDisk, ReclaimAwaited: evictor.reclaimAwaited, Evict: evictor.evict,
			Warn: p.Warn, Clock: o.Clock, Logger: log,
		})
	}
	policy := &reclaimPolicy{podView: view, killer: killer, machine: o.Machine, pressure: nodePressure}
	removal := orphan.Removal{Pods: view.pods, Workers: view.workers, PLEG: view.pleg, PartialSource: o.PartialSource}
	collector := gc.New(gc.Options{
		Runtime: o.Runtime, Logs: o.Host, Dirs: collectedDirs{dirs, o.Plugins}, Reclaimable: policy.reclaimable,
		Pods: removal.Removable, Recorder: o.Recorder, Clock: o.Clock,
		Node: &v1.ObjectReference{Kind: "Node", Name: o.Identity.Node}, Polls: o.Polls, Logger: part(o.Logger, "gc"),
	})
	evictor.gc = collector
	return limits, nodePressure, collector
}

// newPodSteps creates the components that start, probe and stop a pod, and the steps that use them.
func newPodSteps(
	o Options, view *podView, statuses *status.Manager, killer *podKiller, images *image.Manager, collector *gc.Collector, metrics *metrics,
) *podSteps {
	recorder, node, messages := eventRecorder{o.Recorder}, nodeCache(o.Node), &messages{logs: o.Host}
	ips := &podIPs{pleg: view.pleg, check: o.CheckPodIP, recorder: recorder, clock: o.Clock, byPod: map[types.UID]observedIPs{}}
	last := &published{status: statuses, clock: o.Clock, last: map[types.UID]*cri.PodStatus{}, newSandbox: map[types.UID]bool{}}
	// podIP returns the address that probes and HTTP hooks connect to.
	podIP := func(pod *v1.Pod, rs *cri.PodStatus) string {
		return o.families().PodIP(pod, rs.IPs, o.Machine.HostIPs())
	}
	term := termination.New(termination.Options{
		Runtime: o.Runtime, Hooks: o.Host, PodIP: podIP, Clock: o.Clock, LastSeen: o.LastSeen, Recorder: o.Recorder,
		Logger: part(o.Logger, "termination"), Registerer: o.Registerer,
	})
	volumes := volume.New(volume.Options{
		Dirs: o.Host, Files: o.Host, Objects: o.Objects, NodeLabels: node.labels,
		CSI: o.Plugins.Volumes, Parallel: parallelVolumes, Allocatable: node.allocatable, Recorder: o.Recorder, Clock: o.Clock,
		NFS: o.NFS, ClusterDomain: o.Settings.ClusterDomain,
	})
	var cgroups podsync.Cgroups
	if !o.Settings.NoPodCgroups {
		cgroups = o.Host
	}
	results := &lateProbeResults{}
	syncer := podsync.New(podsync.Options{
		Runtime:         o.Runtime,
		Batches:         o.Batches,
		Images:          images,
		Volumes:         volumes,
		Killer:          term,
		Probes:          results,
		Status:          statuses.Get,
		Resizer:         view.resizes,
		Files:           o.Host,
		FileSets:        o.Host,
		Users:           o.Host,
		Logs:            o.Host,
		Hooks:           o.Host,
		Cgroups:         cgroups,
		Profiles:        o.Profiles,
		SandboxReady:    last.sandboxReady,
		SandboxIPs:      ips.record,
		Identity:        o.Identity,
		Settings:        o.Settings,
		Objects:         o.Objects,
		Devices:         o.Plugins.Devices,
		Facts:           o.Machine.Facts,
		HostIPs:         o.Machine.HostIPs,
		Families:        o.families,
		ClockOffset:     o.Machine.ClockOffset,
		Node:            o.Node,
		RuntimeClasses:  o.RuntimeClasses,
		DiscoverDNS:     o.DiscoverDNS,
		DiscoverHostDNS: o.DiscoverHostDNS,
		ResolvConf:      o.ResolvConf,
		AwaitNetwork:    o.AwaitNetwork,
		RoundTrip:       o.Machine.RoundTrip,
		ReuseImages:     o.ReuseImages,
		Clock:           o.Clock,
		Recorder:        o.Recorder,
		Logger:          part(o.Logger, "podsync"),
		Registerer:      o.Registerer,
	})
	probes := probe.New(probe.Options{
		Runtime: o.Runtime, Prober: o.Host, Repeater: o.ProbeRepeater, Cache: view.pleg, PodIP: podIP, Starting: syncer.AwaitsPostStart,
		Clock: o.Clock, Recorder: o.Recorder, Logger: part(o.Logger, "probe"), Registerer: o.Registerer,
	})
	results.ProbeResults = probes
	exits := exithook.New(exithook.Options{
		Runtime: o.Runtime, Hooks: o.Host, Cache: view.pleg, Configure: syncer.ExitHookConfig, PodIP: podIP, Clock: o.Clock,
		Recorder: o.Recorder, ClockOffset: o.Machine.ClockOffset, Logger: part(o.Logger, "exithook"), Registerer: o.Registerer,
	})
	return &podSteps{
		publisher: &publisher{
			published: last, status: statuses, podView: view, sync: syncer, probes: probes,
			exits: exits, messages: messages, killer: killer, podIPs: ips, machine: o.Machine, plugins: o.Plugins,
			families: o.families, clock: o.Clock, metrics: metrics, clockMayLag: o.ClockMayLag,
		},
		stopper: &podStopper{term: term, pleg: view.pleg, messages: messages, batches: o.Batches, recorder: recorder, clock: o.Clock},
		status:  statuses, killer: killer, podView: view, sync: syncer, probes: probes, exits: exits,
		volumes: volumes, gc: collector, machine: o.Machine, objects: o.Objects, plugins: o.Plugins,
		recorder: recorder, clock: o.Clock, log: o.Logger,
	}
}

// admissionFacts returns a source of the node state for admission. Its active pods have their desired resources, not the allocated ones.
func admissionFacts(o Options, view *podView, nodePressure *pressure.Manager) func() admission.Facts {
	return func() admission.Facts {
		return admission.Facts{
			MaxPods:       o.Settings.MaxPods,
			Host:          o.Machine.Facts(),
			UnsafeSysctls: o.Settings.UnsafeSysctls,
			Node:          o.Node(),
			ActivePods:    view.active(),
			Pressure:      pressureConditions(nodePressure),
			Plugins:       o.Plugins.supported(),
		}
	}
}

func part(l *slog.Logger, name string) *slog.Logger { return l.With("part", name) }
