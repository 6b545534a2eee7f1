// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"context"
	"fmt"
	"sync"

	"golang.org/x/sync/errgroup"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
)

// parallelMeasurements limits how many pods' files the host walks at once.
const parallelMeasurements = 4

// measure returns the pods' usage of the signal's resource. shared is whether nodefs and imagefs are one filesystem.
func (m *Manager) measure(ctx context.Context, pods []*v1.Pod, signal evict.Signal, shared bool) (map[types.UID]podUsage, error) {
	if signalKinds[signal].filesystem != "" {
		return m.measureDisk(ctx, pods, signal, shared)
	}
	containers, err := m.opts.Stats.ListStats(ctx)
	if err != nil {
		return nil, fmt.Errorf("listing container stats: %w", err)
	}
	// containerd has no sandbox stats without pod cgroups, and some versions fail the list while a sandbox starts.
	sandboxes, err := m.opts.Stats.ListSandboxStats(ctx)
	if err != nil {
		m.opts.Logger.Debug("Failed to list sandbox stats; using container stats only", "error", err)
	}
	if signal == evict.PIDAvailable {
		return processUsage(containers, sandboxes), nil
	}
	return memoryUsage(containers, sandboxes), nil
}

// memoryUsage returns the working sets. A pod's cgroup also holds its memory-backed volumes, so it can exceed the containers' sum.
func memoryUsage(containers []*runtimeapi.ContainerStats, sandboxes []*runtimeapi.PodSandboxStats) map[types.UID]podUsage {
	out := map[types.UID]podUsage{}
	for _, c := range containers {
		used := signed(c.GetMemory().GetWorkingSetBytes().GetValue())
		uid := types.UID(c.GetAttributes().GetLabels()[cri.LabelPodUID])
		pod := out[uid]
		if pod.containers == nil {
			pod.containers = map[string]int64{}
		}
		pod.total += used
		pod.containers[c.GetAttributes().GetMetadata().GetName()] += used
		out[uid] = pod
	}
	raiseTotals(out, sandboxes, func(s *runtimeapi.LinuxPodSandboxStats) uint64 { return s.GetMemory().GetWorkingSetBytes().GetValue() })
	return out
}

// processUsage returns the process counts. Without sandbox stats, each container counts as one process.
func processUsage(containers []*runtimeapi.ContainerStats, sandboxes []*runtimeapi.PodSandboxStats) map[types.UID]podUsage {
	out := map[types.UID]podUsage{}
	for uid, pod := range memoryUsage(containers, nil) {
		out[uid] = podUsage{total: int64(len(pod.containers))}
	}
	raiseTotals(out, sandboxes, func(s *runtimeapi.LinuxPodSandboxStats) uint64 { return s.GetProcess().GetProcessCount().GetValue() })
	return out
}

func raiseTotals(usage map[types.UID]podUsage, sandboxes []*runtimeapi.PodSandboxStats, value func(*runtimeapi.LinuxPodSandboxStats) uint64) {
	for _, s := range sandboxes {
		uid := types.UID(s.GetAttributes().GetMetadata().GetUid())
		if pod, used := usage[uid], signed(value(s.GetLinux())); used > pod.total {
			pod.total = used
			usage[uid] = pod
		}
	}
}

// measureDisk leaves out a pod that the host fails to measure, so that one broken pod does not disable eviction. It fails if the
// link does or no pod can be measured, because the ranking would then be arbitrary.
func (m *Manager) measureDisk(ctx context.Context, pods []*v1.Pod, signal evict.Signal, shared bool) (map[types.UID]podUsage, error) {
	var mu sync.Mutex
	out := map[types.UID]podUsage{}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelMeasurements)
	for _, pod := range pods {
		group.Go(func() error {
			usage, err := m.opts.Host.PodUsage(ctx, host.Pod{UID: pod.UID, Namespace: pod.Namespace, Name: pod.Name}, true)
			switch {
			case err == nil:
				mu.Lock()
				defer mu.Unlock()
				out[pod.UID] = diskUsage(usage, signal, shared)
			case interrupted(ctx, err):
				return err
			default:
				m.opts.Logger.Warn("Failed to measure pod disk usage", "pod", pod.Namespace+"/"+pod.Name, "uid", pod.UID, "error", err)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	if len(out) == 0 {
		return nil, errNoUsage
	}
	return out, nil
}

// diskUsage returns what a pod uses of the signal's filesystem: volumes and logs are on nodefs, and writable layers on imagefs.
func diskUsage(u *host.PodUsage, signal evict.Signal, shared bool) podUsage {
	kind := signalKinds[signal]
	files, layers := u.Other, int64(0)
	out := podUsage{containers: map[string]int64{}}
	for _, bytes := range u.Volumes {
		files += bytes
	}
	for name, c := range u.Containers {
		files, layers = files+c.Logs, layers+c.Layer
		out.containers[name] = c.Logs + c.Layer
	}
	if kind.resource == resourceInodes {
		files, layers, out.containers = u.Inodes, u.LayerInodes, nil
	}
	if shared || kind.filesystem == host.NodeFS {
		out.total += files
	}
	if shared || kind.filesystem == host.ImageFS {
		out.total += layers
	}
	return out
}
