// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/pluginapi"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/lifecycle/image"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/containermap"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/podmap"
	"github.com/tombolo-dev/tombolo/lifecycle/podenv"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/settings"
	"github.com/tombolo-dev/tombolo/lifecycle/termination"
	"github.com/tombolo-dev/tombolo/lifecycle/volume"
)

// Runtime is the part of the container runtime that a sync uses. Each method applies its own timeout and returns
// github.com/containerd/errdefs error classes. Unavailable means that no response arrived, not that the pod has a problem.
type Runtime interface {
	SandboxStatus(ctx context.Context, id string) (*runtimeapi.PodSandboxStatus, error)
	// UpdateSandboxResources passes the sum of the containers' resources and the pod overhead (nil for none) to the runtime.
	// It is idempotent, and succeeds if the runtime does not implement the call.
	UpdateSandboxResources(ctx context.Context, id string, overhead, resources *runtimeapi.LinuxContainerResources) error
	// CreateContainer creates a container. It rejects a duplicate for the same pod, name and attempt.
	CreateContainer(ctx context.Context, sandboxID string, cfg *runtimeapi.ContainerConfig, sandbox *runtimeapi.PodSandboxConfig) (id string, err error)
	// StartContainer starts a container. It fails unless the container is in the created state.
	StartContainer(ctx context.Context, id string) error
	// RemoveContainer removes a container. It succeeds if the container does not exist.
	RemoveContainer(ctx context.Context, id string) error
	ContainerStatus(ctx context.Context, id string) (*runtimeapi.ContainerStatus, error)
	// ImageStatus returns nil and no error if the image is not present.
	ImageStatus(ctx context.Context, image string) (*runtimeapi.Image, error)
}

// Images pulls container images.
type Images interface {
	// Find looks up an image ahead of EnsureImage. It returns nil if it has not found one.
	Find(ctx context.Context, c *v1.Container) *image.Found
	// EnsureImage returns the image reference to create the container from, and records pull events. An image error has a
	// WaitingReason() string method; any other error means that the runtime could not be queried. EnsureImage is idempotent
	// and has no timeout other than ctx. found may be nil.
	EnsureImage(ctx context.Context, pod *v1.Pod, c *v1.Container, sandbox *runtimeapi.PodSandboxConfig, found *image.Found) (string, error)
	// Forget drops the cached state of a pod.
	Forget(uid types.UID)
}

// Volumes sets up pod volumes on the host. All methods are idempotent. Per-volume failures are a *volume.UnmountedError.
type Volumes interface {
	podenv.Files
	// Prepare creates the pod's directories, log directories and volumes. With force, it also sets up existing volumes again.
	Prepare(ctx context.Context, pod *v1.Pod, force bool) error
	// Refresh updates the contents of volumes that are already set up.
	Refresh(ctx context.Context, pod *v1.Pod) error
	// EnsureShares mounts a container's NFS shares again if they are missing. It precedes Mounts.
	EnsureShares(ctx context.Context, pod *v1.Pod, c *v1.Container) error
	// Mounts returns the mounts of a container, including its termination message file.
	Mounts(ctx context.Context, in volume.MountInput) ([]*runtimeapi.Mount, error)
	// Devices returns the block devices of a container.
	Devices(pod *v1.Pod, c *v1.Container) ([]*runtimeapi.Device, error)
	// TerminationLog creates the termination message file of a container instance ahead of Mounts.
	TerminationLog(ctx context.Context, pod *v1.Pod, c *v1.Container, restartCount int32) (path string, err error)
	// SupplementalGroups returns the additional groups that the pod's prepared volumes require.
	SupplementalGroups(pod *v1.Pod) []int64
}

// RuntimeClasses resolves the cluster's RuntimeClasses.
type RuntimeClasses interface {
	// RuntimeHandler returns the handler of the class. An error appears in a pod event, and a later sync retries the lookup.
	RuntimeHandler(ctx context.Context, class string) (handler string, err error)
}

// Killer stops containers and pods. After an error the next sync calls it again, and it does not repeat completed steps.
type Killer interface {
	KillContainer(ctx context.Context, k termination.ContainerKill) error
	KillPod(ctx context.Context, req termination.Request) error
	// Killing returns the reason of a kill that is in progress for the container, or "" if there is none.
	Killing(uid types.UID, containerID string) termination.KillReason
}

// Resizer resizes running containers in place. The pod argument always carries the allocated resources.
type Resizer interface {
	// Restarts reports whether the resize requires a restart of the running container.
	Restarts(pod *v1.Pod, c *v1.Container, cs *cri.ContainerStatus) bool
	// Apply actuates the allocated resources of running containers that need no restart. Each runtime call has its own
	// timeout. After an error, the next call resumes with the remaining changes.
	Apply(ctx context.Context, pod *v1.Pod, status *cri.PodStatus) (acted bool, err error)
	// Settled records that the pod cgroup has the allocated resources. It returns false if that was already recorded.
	Settled(pod *v1.Pod) (changed bool)
	// Failed reports to the user that the allocated resources could not be actuated.
	Failed(pod *v1.Pod, err error)
	// Created records that a container was created with the resources in the pod's spec.
	Created(pod *v1.Pod, c *v1.Container, id string)
}

// Logs manages container log files. Both methods are idempotent.
type Logs interface {
	// RestartCount returns the highest restart count among the container's log file names plus one, or 0 if it has no logs.
	RestartCount(ctx context.Context, pod host.Pod, container string) (int32, error)
	// RemoveLogs removes the log files of one container instance. Missing files are not an error.
	RemoveLogs(ctx context.Context, path string) error
}

// Options configure New. All fields are required except Settings, Profiles, Cgroups, RuntimeClasses, DiscoverDNS, ResolvConf,
// DiscoverHostDNS, AwaitNetwork, Devices and Registerer.
type Options struct {
	Runtime Runtime
	Batches batch.Calls
	Images  Images
	Volumes Volumes
	Files   host.PodFiles
	// Profiles provides node-side seccomp profiles, which FileSets copies to the host. If nil, only the host's profiles are used.
	Profiles Profiles
	FileSets host.Volumes
	Users    host.UserNamespaces
	Killer   Killer
	Logs     Logs
	Hooks    host.HookRunner
	// Objects provides the API objects that container environment variables refer to.
	Objects  podenv.Objects
	Identity cri.Identity
	Settings settings.Pods
	Probes   podrules.ProbeResults
	// Cgroups creates pod cgroups. If nil, the runtime creates them.
	Cgroups Cgroups
	Resizer Resizer
	// Status returns the status manager's latest status of a pod.
	Status func(types.UID) (v1.PodStatus, bool)
	// SandboxReady is called when a new sandbox of the pod is ready, before any image is pulled. It must not block.
	SandboxReady func(pod *v1.Pod)
	// SandboxIPs is called with the IPs of a new sandbox, before its first container starts. It must not block.
	SandboxIPs func(pod *v1.Pod, ips []string)
	// ReuseImages avoids the registry: a container restarts from the image of its previous run, and imagePullPolicy Always counts as
	// IfNotPresent.
	ReuseImages bool
	// ClockOffset returns the last measured offset of the host's clock (positive if it is ahead).
	ClockOffset func() time.Duration
	// RoundTrip returns the round-trip time to the host.
	RoundTrip func() time.Duration
	// RuntimeClasses resolves runtime handlers. If nil, a pod that sets runtimeClassName cannot start.
	RuntimeClasses RuntimeClasses
	// Families returns the IP families that come first in a new pod's addresses.
	Families func() podrules.Families
	// HostIPs returns the node's IPs, primary first; hostNetwork pods share them. Node returns the last known Node, or nil if
	// there is none yet. Downward API variables that expose these values need both functions.
	HostIPs func() []string
	Node    func() *v1.Node
	// Facts returns the latest machine information, or nil until the host has reported it.
	Facts func() *host.Facts
	// DiscoverDNS returns the defaults for the ClusterDNS and ClusterDomain of Settings that apply to pods outside the host network. It is
	// called before a sandbox is created, and may block until the cluster network is set up.
	DiscoverDNS func(ctx context.Context) (servers []string, domain string, err error)
	// DiscoverHostDNS is DiscoverDNS for pods on the host network with the DNS policy ClusterFirstWithHostNet.
	DiscoverHostDNS func(ctx context.Context) (servers []string, domain string, err error)
	// AwaitNetwork is called before a container outside the host network is created, and returns when its pod's IPs may be used.
	AwaitNetwork func(ctx context.Context, uid types.UID, ips []string) error
	// Devices give containers the devices of plugins.
	Devices []pluginapi.DeviceManager
	// ResolvConf replaces the host's default resolver configuration.
	ResolvConf ResolvConf
	Clock      clock.Clock
	Recorder   record.EventRecorder
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// ResolvConf is the kubelet's resolvConf setting. The zero value selects the file in the host's facts.
type ResolvConf struct {
	// Read returns the file's content. It is called before a sandbox is created, and an error fails that attempt.
	Read func(ctx context.Context) (string, error)
	// None makes pods inherit nothing from the host; see cri.DNSInput.NoResolvConf.
	None bool
}

// Syncer syncs pods.
type Syncer struct {
	opts    Options
	metrics *metrics
	reasons containermap.Map[waiting] // by container name; kept until the container starts
	loops   *crashLoop
	// hooks records whether each postStart hook succeeded. It is a cache: the API status and the host's hook records back it.
	hooks containermap.Map[bool]
	// interrupted flags containers that were stopped before completion although their pod was not deleted.
	interrupted containermap.Map[bool]
	// startEnds holds, by container ID, the time from which a start with an unknown outcome is no longer in flight.
	startEnds    containermap.Map[time.Time]
	cgroups      cgroupCache
	startLimiter *startLimiter
	configs      *budget.Budget
	unstarted    podmap.Map[string] // container IDs; see Unstarted
	prefetches   podmap.Map[*prefetch]
}

// New returns a Syncer.
func New(o Options) *Syncer {
	return &Syncer{
		opts:         o,
		metrics:      newMetrics(o.Registerer),
		loops:        newCrashLoop(o.Clock, o.ClockOffset),
		startLimiter: newStartLimiter(o.Clock, o.parallelStarts),
		configs:      budget.New(configBytes),
	}
}

// WaitingReason returns why the container's last start attempt failed. ok is false if it succeeded or none was made.
func (s *Syncer) WaitingReason(uid types.UID, container string) (reason, message string, ok bool) {
	w := s.reasons.Get(uid, container)
	return w.reason, w.message, w != waiting{}
}

// Unstarted returns the ID of a container that a canceled sync created but did not start. It returns "" if there is none, or if
// any container of the pod was started since.
func (s *Syncer) Unstarted(uid types.UID) string {
	id, _ := s.unstarted.Get(uid)
	return id
}

// Forget drops the cached state of a finished pod.
func (s *Syncer) Forget(uid types.UID) {
	s.reasons.Forget(uid)
	s.loops.forget(uid)
	s.unstarted.Forget(uid)
	s.prefetches.Forget(uid)
	s.hooks.Forget(uid)
	s.interrupted.Forget(uid)
	s.startEnds.Forget(uid)
	s.cgroups.forget(uid)
	s.opts.Images.Forget(uid)
}

// Result is the outcome of a sync.
type Result struct {
	// Acted reports that the sync changed runtime state, so the caller should relist the pod immediately.
	Acted bool
	// Inspection, if not nil, followed the last action of the sync. It may replace that relist.
	Inspection *batch.Inspection
	// Resized reports that running containers were resized. The runtime emits no event for a resize.
	Resized bool
	// Err is why the pod does not match its spec yet; the caller must sync again. It is the context's error after a
	// cancellation, and Unavailable if the host did not respond.
	Err error
	// BackoffUntil is the earliest retry time that Err carries (the end of a crash-loop backoff, or now), or zero if it has none.
	BackoffUntil time.Time
}

func (r *Result) add(err error) {
	if err == nil {
		return
	}
	r.Err = errors.Join(r.Err, err)
	var retry *retryError
	if errors.As(err, &retry) && (r.BackoffUntil.IsZero() || retry.until.Before(r.BackoffUntil)) {
		r.BackoffUntil = retry.until
	}
}
