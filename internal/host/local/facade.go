// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/stats"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/usage"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/validate"
	"github.com/tombolo-dev/tombolo/internal/host/local/probe"
	"github.com/tombolo-dev/tombolo/internal/pluginapi"
)

// Facts implements host.FactsReader.
func (h *Host) Facts(ctx context.Context) (*host.Facts, error) {
	facts, err := h.machine.Facts(ctx)
	if err == nil {
		facts.OOMKills = h.oomKills.Kills()
	}
	return facts, err
}

// EnsurePod creates the pod directory and the log directories of the pod and its containers.
func (h *Host) EnsurePod(_ context.Context, pod host.Pod, containers []string) error {
	if h.opts.MountPods != nil {
		if err := h.opts.MountPods(); err != nil {
			return errdefs.ErrFailedPrecondition.WithMessage(err.Error())
		}
	}
	return h.dirs.EnsurePod(pod, containers)
}

// EnsureTerminationLog creates the file for a container's termination message, unless it exists, and returns its path.
func (h *Host) EnsureTerminationLog(_ context.Context, uid types.UID, container string, restartCount int32) (string, error) {
	return h.dirs.EnsureTerminationLog(uid, container, restartCount)
}

// EnsureVolume sets up a volume and returns its path.
func (h *Host) EnsureVolume(ctx context.Context, uid types.UID, volume host.Volume) (host.ReadyVolume, error) {
	if h.opts.SharedRoot != nil {
		volume = pluginapi.Root(h.opts.RootDir).MapVolume(volume)
	}
	return h.volumes.EnsureVolume(ctx, uid, volume)
}

// EnsureNFSMount calls mount with a pod's mount point unless a share is mounted there, and returns the path of the mount point. mount
// outlives ctx, and a repeated call joins it. RemovePod cancels it, and unmounts the share.
func (h *Host) EnsureNFSMount(ctx context.Context, uid types.UID, name string, mount func(ctx context.Context, target string) error) (string, error) {
	return h.volumes.EnsureNFSMount(ctx, uid, name, mount)
}

// PinPath bind-mounts a host path at a location that the pod cannot redirect, and returns that location.
func (h *Host) PinPath(ctx context.Context, uid types.UID, p host.PinnedPath) (string, error) {
	return h.volumes.PinPath(ctx, uid, p)
}

// Probe performs one probe attempt from this machine.
func (h *Host) Probe(ctx context.Context, req host.ProbeRequest) (*host.ProbeResult, error) {
	return probe.Run(ctx, req)
}

// ListPods returns the sorted UIDs of the pods that have a directory, and of removed pods whose cgroup has reappeared.
func (h *Host) ListPods(context.Context) ([]types.UID, error) {
	uids, err := h.dirs.List()
	if err != nil {
		return nil, err
	}
	uids = append(uids, h.cgroups.leaked()...)
	slices.Sort(uids)
	return slices.Compact(uids), nil
}

// RemovePod removes the pod's cgroup and directory and, with removeLogs, its log directories. Without removeLogs it removes only
// empty log directories, and while logs remain it keeps the pod directory with the termination messages and hook records: the
// API server may not have the final status yet, and garbage collection finds the logs through that directory once the containers
// are gone. A running pod is never removed (FailedPrecondition), because it belongs to another node. Neither is a pod
// to which a CSI volume may be published, but its emptyDir volumes are removed, so that a missing driver cannot defeat an eviction.
func (h *Host) RemovePod(ctx context.Context, uid types.UID, removeLogs bool) error {
	if err := validate.UID(uid); err != nil {
		return err
	}
	h.volumes.CancelPod(ctx, uid)
	defer h.dirs.Lock(uid)()
	// A cgroup without a directory was recreated by the runtime, for a sandbox that was still starting when the pod was removed.
	known := h.dirs.Exists(uid) || h.cgroups.exists(ctx, uid)
	if known {
		if err := requireStopped(ctx, h.opts.Runtime, uid); err != nil {
			return err
		}
	}
	if h.hooks.Running(uid) {
		return fmt.Errorf("a hook of pod %s is running: %w", uid, errdefs.ErrFailedPrecondition)
	}
	if err := h.dirs.RequireUnpublished(uid); err != nil {
		return errors.Join(err, h.dirs.RemoveEmptyDirs(ctx, uid))
	}
	if err := h.dirs.UnmountPod(uid); err != nil {
		return err
	}
	// The pod directory goes last, because garbage collection finds the logs and the cgroup through it.
	if err := h.dirs.RemoveLogDirs(ctx, uid, removeLogs); err != nil || !known {
		return err
	}
	logs, err := h.dirs.LogDirs(uid)
	if err != nil {
		return err
	}
	if err := h.cgroups.remove(ctx, uid); err != nil {
		return err
	}
	if err := h.dirs.Remove(ctx, uid, len(logs) > 0); err != nil {
		return err
	}
	h.cgroups.trackRemoved(uid)
	if removeLogs { // the node will not request these hook results again
		h.hooks.Forget(uid)
	}
	return nil
}

// requireStopped fails if a sandbox or container of the pod is running, regardless of which node owns it.
func requireStopped(ctx context.Context, runtime host.Runtime, uid types.UID) error {
	labels := map[string]string{cri.LabelPodUID: string(uid)}
	sandboxes, err := runtime.SelectSandboxes(ctx, labels)
	if err != nil {
		return fmt.Errorf("listing the sandboxes of pod %s: %w", uid, err)
	}
	for _, s := range sandboxes {
		if s.GetState() == runtimeapi.PodSandboxState_SANDBOX_READY {
			return errPodRunning(uid, "sandbox "+s.GetId(), s.GetLabels())
		}
	}
	containers, err := runtime.SelectContainers(ctx, labels)
	if err != nil {
		return fmt.Errorf("listing the containers of pod %s: %w", uid, err)
	}
	for _, c := range containers {
		if c.GetState() == runtimeapi.ContainerState_CONTAINER_RUNNING {
			return errPodRunning(uid, "container "+c.GetId(), c.GetLabels())
		}
	}
	return nil
}

func errPodRunning(uid types.UID, what string, labels map[string]string) error {
	return fmt.Errorf("cannot remove pod %s: its %s is running and belongs to node %q of cluster %q; use a separate machine or --root-dir for each node: %w",
		uid, what, labels[cri.LabelNode], labels[cri.LabelCluster], errdefs.ErrFailedPrecondition)
}

// StatsService returns the gRPC service that reports storage usage and kernel counters to the kubelet API.
func (h *Host) StatsService(runtime *cri.Client) interface{ Register(grpc.ServiceRegistrar) } {
	return &stats.Service{Dirs: h.dirs, Runtime: runtime, SystemRoot: h.opts.SystemRoot, Timeout: usage.DefaultTimeout}
}
