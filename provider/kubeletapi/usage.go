// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletapi

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/host"
	"github.com/tombolo-dev/tombolo/internal/protocol/poll"
)

// podUsage holds the stats of a pod that has running containers.
type podUsage struct {
	uid             types.UID
	namespace, name string
	sandbox         *cri.SandboxStatus // nil if the pod is terminating and has no ready sandbox
	created         time.Time          // sandbox creation time by the local clock
	containers      []containerUsage
	// podLevel holds the pod's cgroup and network stats. Parts are nil if the runtime cannot read them or the pod uses hostNetwork.
	podLevel *runtimeapi.LinuxPodSandboxStats
	// substituted is set for a pod that is reported as Running without being run. The host knows none of its containers.
	substituted bool
}

// containerUsage holds the stats of a running container. Its CPU and memory stats are never nil.
type containerUsage struct {
	*cri.ContainerStatus
	*runtimeapi.ContainerStats
	started time.Time // by the local clock
}

// usageReader reads the CPU and memory usage of the node and its pods.
type usageReader struct {
	pods         PodView
	stats        func(context.Context) ([]*runtimeapi.ContainerStats, error)
	sandboxStats func(context.Context) ([]*runtimeapi.PodSandboxStats, error)
	facts        func() *host.Facts
	hostTime     func() time.Time
	clock        clock.PassiveClock
	log          *slog.Logger

	starts startTimes
}

// usage returns the stats of the pods that run, followed by those of the substituted pods.
func (u *usageReader) usage(ctx context.Context) ([]*podUsage, error) {
	pods, err := u.runtimeUsage(ctx)
	if err != nil {
		return nil, err
	}
	for _, pod := range (podFinder{view: u.pods}).substitutedPods() {
		pods = append(pods, substitutedUsage(pod, u.hostTime()))
	}
	return pods, nil
}

// runtimeUsage fetches pod and container stats from the host. Containers that are not running are omitted.
func (u *usageReader) runtimeUsage(ctx context.Context) ([]*podUsage, error) {
	ctx = poll.Mark(ctx)
	pods, err := u.runningContainerUsage(ctx)
	if err != nil || len(pods) == 0 {
		return pods, err
	}
	sandboxes, err := u.sandboxStats(ctx)
	if err != nil {
		u.log.Debug("Failed to get pod sandbox stats", "error", err)
		return pods, nil
	}
	podLevel := map[types.UID]*runtimeapi.LinuxPodSandboxStats{}
	for _, sandbox := range sandboxes {
		podLevel[types.UID(sandbox.GetAttributes().GetLabels()[cri.LabelPodUID])] = sandbox.GetLinux()
	}
	for _, pod := range pods {
		pod.podLevel = podLevel[pod.uid]
	}
	return pods, nil
}

func (u *usageReader) runningContainerUsage(ctx context.Context) ([]*podUsage, error) {
	stats, err := u.stats(ctx)
	if err != nil {
		return nil, err
	}
	byUID := map[types.UID]*podUsage{}
	var pods []*podUsage
	for _, entry := range stats {
		labels := entry.GetAttributes().GetLabels()
		uid := types.UID(labels[cri.LabelPodUID])
		status, err := u.pods.RuntimeStatus(uid)
		if err != nil || entry.GetCpu() == nil || entry.GetMemory() == nil {
			continue
		}
		running := status.Newest(entry.GetAttributes().GetMetadata().GetName())
		if running == nil || running.ID != entry.GetAttributes().GetId() || running.State != cri.ContainerRunning {
			continue
		}
		pod := byUID[uid]
		if pod == nil {
			pod = &podUsage{
				uid:       uid,
				namespace: labels[cri.LabelPodNamespace],
				name:      labels[cri.LabelPodName],
				sandbox:   status.ReadySandbox(),
			}
			byUID[uid] = pod
			pods = append(pods, pod)
		}
		pod.containers = append(pod.containers, containerUsage{ContainerStatus: running, ContainerStats: entry})
	}
	u.starts.fill(pods, u.clockOffset())
	slices.SortFunc(pods, func(a, b *podUsage) int {
		return cmp.Or(cmp.Compare(a.namespace, b.namespace), cmp.Compare(a.name, b.name), cmp.Compare(a.uid, b.uid))
	})
	return pods, nil
}

// cpu returns the CPU usage of the pod's cgroup, or nil if it is unknown. The sum over containers is no substitute: it drops when
// one container restarts, which consumers would interpret as a counter reset.
func (p *podUsage) cpu() *runtimeapi.CpuUsage {
	if cpu := p.podLevel.GetCpu(); cpu.GetUsageCoreNanoSeconds() != nil {
		return cpu
	}
	return nil
}

// memory returns the working set of the pod's cgroup in bytes, or else the sum over its containers.
func (p *podUsage) memory() (bytes uint64) {
	if podLevel := p.podLevel.GetMemory().GetWorkingSetBytes(); podLevel != nil {
		return podLevel.GetValue()
	}
	for _, c := range p.containers {
		bytes += c.GetMemory().GetWorkingSetBytes().GetValue()
	}
	return bytes
}

// at returns when the pod's stats were sampled, by the host's clock.
func (p *podUsage) at() time.Time { return p.containers[len(p.containers)-1].at() }

func coreSeconds(cpu *runtimeapi.CpuUsage) float64 {
	return float64(cpu.GetUsageCoreNanoSeconds().GetValue()) / float64(time.Second)
}

func (c containerUsage) at() time.Time { return time.Unix(0, c.GetCpu().GetTimestamp()) }

// startTimes caches the start times of containers and sandboxes, converted to the local clock. The measured clock offset varies,
// and metrics consumers treat a changed start time as a restart. The zero value is ready and safe for concurrent use.
type startTimes struct {
	mu    sync.Mutex
	known map[string]time.Time
}

// fill sets the start times of pods and their containers, and evicts all other cache entries.
func (t *startTimes) fill(pods []*podUsage, clockOffset time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	before := t.known
	t.known = map[string]time.Time{}
	startOf := func(id string, at time.Time) time.Time {
		start, known := before[id]
		if !known {
			start = at.Add(-clockOffset)
		}
		t.known[id] = start
		return start
	}
	for _, p := range pods {
		if p.sandbox != nil {
			p.created = startOf(p.sandbox.ID, p.sandbox.CreatedAt)
		}
		for i := range p.containers {
			c := &p.containers[i]
			c.started = startOf(c.ID, c.StartedAt)
		}
	}
}

// clockOffset returns how far the host's clock is ahead of the local one.
func (u *usageReader) clockOffset() time.Duration { return u.hostTime().Sub(u.clock.Now()) }

// nodeUsage returns the host's CPU time and working set from the latest poll. at is zero before the first poll.
func (u *usageReader) nodeUsage() (cpu time.Duration, memory uint64, at time.Time) {
	facts := u.facts()
	if facts == nil {
		return 0, 0, time.Time{}
	}
	return facts.CPUTime, facts.MemoryBytes - min(facts.MemoryBytes, facts.MemoryAvailable), facts.Clock.Add(-u.clockOffset())
}
