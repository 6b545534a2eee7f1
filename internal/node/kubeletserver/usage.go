// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/poll"
	"github.com/tombolo-dev/tombolo/internal/util/hostclock"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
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
	o      *Options
	starts startTimes
}

// usage returns the stats of the pods that run, followed by those of the substituted pods.
func (u *usageReader) usage(ctx context.Context) ([]*podUsage, error) {
	pods, err := u.runtimeUsage(ctx)
	if err != nil {
		return nil, err
	}
	for _, pod := range (podFinder{view: u.o.Pods}).substitutedPods() {
		pods = append(pods, substitutedUsage(pod, u.o.HostTime()))
	}
	return pods, nil
}

// runtimeUsage fetches pod and container stats from the host. Containers that are not running are omitted.
func (u *usageReader) runtimeUsage(ctx context.Context) ([]*podUsage, error) {
	ctx = poll.Mark(ctx)
	sandboxes, err := u.o.SandboxStats(ctx)
	if err != nil {
		u.o.Logger.Debug("Failed to get pod sandbox stats", "error", err)
	}
	podLevel := map[types.UID]*runtimeapi.LinuxPodSandboxStats{}
	var containers []*runtimeapi.ContainerStats
	for _, sandbox := range sandboxes {
		podLevel[types.UID(sandbox.GetAttributes().GetLabels()[cri.LabelPodUID])] = sandbox.GetLinux()
		containers = append(containers, sandbox.GetLinux().GetContainers()...)
	}
	if err != nil || u.lacksAContainer(containers) { // containerd omits a pod whose sandbox has stopped, or has no cgroup
		if containers, err = u.o.Stats(ctx); err != nil {
			return nil, err
		}
	}
	pods := u.runningContainerUsage(containers)
	for _, pod := range pods {
		pod.podLevel = podLevel[pod.uid]
	}
	return pods, nil
}

// lacksAContainer reports whether a running container has no entry in stats.
func (u *usageReader) lacksAContainer(stats []*runtimeapi.ContainerStats) bool {
	measured := sets.New[string]()
	for _, entry := range stats {
		measured.Insert(entry.GetAttributes().GetId())
	}
	isMissing := func(c cri.ContainerStatus) bool { return c.State == cri.ContainerRunning && !measured.Has(c.ID) }
	return slices.ContainsFunc(u.o.Pods.Pods(), func(pod *v1.Pod) bool {
		status, err := u.o.Pods.RuntimeStatus(pod.UID)
		return err == nil && slices.ContainsFunc(status.Containers, isMissing)
	})
}

func (u *usageReader) runningContainerUsage(stats []*runtimeapi.ContainerStats) []*podUsage {
	byUID := map[types.UID]*podUsage{}
	var pods []*podUsage
	for _, entry := range stats {
		labels := entry.GetAttributes().GetLabels()
		uid := types.UID(labels[cri.LabelPodUID])
		status, err := u.o.Pods.RuntimeStatus(uid)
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
	u.starts.fill(pods, u.localTime)
	for _, pod := range pods {
		if status, ok := u.o.Pods.Status(pod.uid); ok {
			pod.correctStarts(&status, u.o.Clock.Now())
		}
	}
	slices.SortFunc(pods, func(a, b *podUsage) int {
		return cmp.Or(cmp.Compare(a.namespace, b.namespace), cmp.Compare(a.name, b.name), cmp.Compare(a.uid, b.uid))
	})
	return pods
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
func (t *startTimes) fill(pods []*podUsage, localTime func(time.Time) time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	before := t.known
	t.known = map[string]time.Time{}
	startOf := func(id string, at time.Time) time.Time {
		start, known := before[id]
		if !known {
			start = localTime(at)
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

// correctStarts replaces the start times that contradict the pod's status, as those from before a step of the host's clock do.
// metrics-server discards a container that starts after its sample.
func (p *podUsage) correctStarts(status *v1.PodStatus, now time.Time) {
	statuses := slices.Concat(status.InitContainerStatuses, status.ContainerStatuses, status.EphemeralContainerStatuses)
	for i := range p.containers {
		c := &p.containers[i]
		reported := podrules.FindStatus(statuses, c.Name)
		if reported == nil || reported.ContainerID != cri.APIContainerID(c.ID) || reported.State.Running == nil {
			continue
		}
		start := reported.State.Running.StartedAt.Time
		if !start.After(now) && c.started.Sub(start).Abs() > hostclock.Threshold {
			c.started = start
		}
	}
	if status.StartTime == nil || p.sandbox == nil {
		return
	}
	precedesSandbox := func(c containerUsage) bool { return p.created.Sub(c.started) > hostclock.Threshold }
	if status.StartTime.Sub(p.created) > hostclock.Threshold || slices.ContainsFunc(p.containers, precedesSandbox) {
		p.created = status.StartTime.Time
	}
}

// localTime converts a past time of the host to the local clock. The result is never in the future, although the measured offset is
// outdated after a step of the host's clock: Prometheus would reject all samples up to that time.
func (u *usageReader) localTime(t time.Time) time.Time {
	age := max(u.o.HostTime().Sub(t), 0)
	return u.o.Clock.Now().Add(-age)
}

// nodeUsage returns the host's CPU time and working set from the latest poll. at is zero before the first poll.
func (u *usageReader) nodeUsage() (cpu time.Duration, memory uint64, at time.Time) {
	facts := u.o.Facts()
	if facts == nil {
		return 0, 0, time.Time{}
	}
	return facts.CPUTime, facts.MemoryBytes - min(facts.MemoryBytes, facts.MemoryAvailable), u.localTime(facts.Clock)
}
