// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/containerd/errdefs"
	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
)

// load is a pod and what it uses. Sizes are in MiB.
type load struct {
	name                          string
	priority                      int32
	request                       int64 // of memory and of ephemeral storage
	memory, volume, layer, inodes int64
	processes                     int64
}

// machine is a host with 1000 MiB of memory, 1000 PIDs, and 1000 MiB and 1000 inodes on nodefs. Its signals follow its pods.
type machine struct {
	mu    sync.Mutex
	loads []load
	// images is the size of the unused images. imageFS, if not zero, is the size of a separate image filesystem.
	images, imageFS int64
	// awaited is the size of the spared images and partial downloads.
	awaited int64
	// polled, if set, is returned as the last poll result. down fails all calls.
	polled *host.Facts
	down   bool

	evictions []Eviction
	statsRead int
}

func (m *machine) facts() *host.Facts {
	var sum load
	for _, l := range m.loads {
		sum.memory, sum.volume, sum.layer = sum.memory+l.memory, sum.volume+l.volume, sum.layer+l.layer
		sum.inodes, sum.processes = sum.inodes+l.inodes, sum.processes+l.processes
	}
	node := host.Filesystem{
		Purpose: host.NodeFS, CapacityBytes: 1000 * mi, AvailableBytes: uint64(1000-sum.volume) * mi, Inodes: 1000, InodesAvailable: uint64(1000 - sum.inodes),
	}
	images := host.Filesystem{CapacityBytes: uint64(m.imageFS) * mi, AvailableBytes: uint64(m.imageFS-sum.layer-m.images-m.awaited) * mi}
	if m.imageFS == 0 {
		node.AvailableBytes -= uint64(sum.layer+m.images+m.awaited) * mi
		images = node
	}
	images.Purpose = host.ImageFS
	return &host.Facts{
		MemoryBytes: 1000 * mi, MemoryAvailable: uint64(1000-sum.memory) * mi, PIDMax: 1000, PIDsRunning: uint64(sum.processes),
		Filesystems: []host.Filesystem{node, images},
	}
}

// locked runs read, unless the link is down.
func locked[T any](m *machine, read func() T) (result T, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.down {
		return result, errdefs.ErrUnavailable
	}
	return read(), nil
}

func (m *machine) Facts(context.Context) (*host.Facts, error) { return locked(m, m.facts) }

func (m *machine) PodUsage(_ context.Context, pod host.Pod, _ bool) (*host.PodUsage, error) {
	return locked(m, func() *host.PodUsage {
		l := m.loads[slices.IndexFunc(m.loads, func(l load) bool { return l.name == pod.Name })]
		return &host.PodUsage{
			Volumes: map[string]int64{"cache": l.volume * mi}, Containers: map[string]host.ContainerUsage{"main": {Layer: l.layer * mi}}, Inodes: l.inodes,
		}
	})
}

func (m *machine) ListStats(context.Context) ([]*runtimeapi.ContainerStats, error) {
	return locked(m, func() (out []*runtimeapi.ContainerStats) {
		m.statsRead++
		for _, l := range m.loads {
			out = append(out, &runtimeapi.ContainerStats{
				Attributes: &runtimeapi.ContainerAttributes{Metadata: &runtimeapi.ContainerMetadata{Name: "main"}, Labels: map[string]string{cri.LabelPodUID: l.name}},
				Memory:     &runtimeapi.MemoryUsage{WorkingSetBytes: &runtimeapi.UInt64Value{Value: uint64(l.memory) * mi}},
			})
		}
		return out
	})
}

func (m *machine) ListSandboxStats(context.Context) ([]*runtimeapi.PodSandboxStats, error) {
	return locked(m, func() (out []*runtimeapi.PodSandboxStats) {
		for _, l := range m.loads {
			out = append(out, &runtimeapi.PodSandboxStats{
				Attributes: &runtimeapi.PodSandboxAttributes{Metadata: &runtimeapi.PodSandboxMetadata{Uid: l.name}},
				Linux:      &runtimeapi.LinuxPodSandboxStats{Process: &runtimeapi.ProcessUsage{ProcessCount: &runtimeapi.UInt64Value{Value: uint64(l.processes)}}},
			})
		}
		return out
	})
}

func (m *machine) pods() (out []*v1.Pod) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, l := range m.loads {
		request := *resource.NewQuantity(l.request*mi, resource.BinarySI)
		out = append(out, &v1.Pod{
			Name: l.name, UID: types.UID(l.name),
			Spec: v1.PodSpec{Priority: &l.priority, TerminationGracePeriodSeconds: new(int64(30)), Containers: []v1.Container{{
				Name: "main", Resources: v1.ResourceRequirements{Requests: v1.ResourceList{v1.ResourceMemory: request, v1.ResourceEphemeralStorage: request}},
			}}},
		})
	}
	return out
}

// run runs a Manager for ten minutes, and returns the names of the evicted pods.
func (m *machine) run(t *testing.T, policy *evict.Policy) (evicted []string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		New(Options{
			Policy: policy, Host: m, Stats: m, Pods: m.pods, Warn: func(string, string) {}, Clock: clock.RealClock{}, Logger: slog.New(slog.DiscardHandler),
			Facts: func() *host.Facts {
				if m.polled != nil {
					return m.polled
				}
				facts, _ := m.Facts(ctx)
				return facts
			},
			ReclaimDisk: func(_ context.Context, images bool) error {
				m.mu.Lock()
				defer m.mu.Unlock()
				if images {
					m.images = 0
				}
				return nil
			},
			ReclaimAwaited: func(context.Context) error {
				m.mu.Lock()
				defer m.mu.Unlock()
				m.awaited = 0
				return nil
			},
			Evict: func(_ context.Context, e Eviction) {
				m.mu.Lock()
				defer m.mu.Unlock()
				m.loads = slices.DeleteFunc(m.loads, func(l load) bool { return l.name == e.Pod.Name })
				m.evictions, evicted = append(m.evictions, e), append(evicted, e.Pod.Name)
			},
		}).Run(ctx)
	})
	return evicted
}

func hardPolicy(signal evict.Signal, value string) *evict.Policy {
	return &evict.Policy{Thresholds: []evict.Threshold{{Signal: signal, Value: amountOf(value)}}}
}

func TestPodsAreEvictedInTheKubeletsOrderUntilTheSignalRecovers(t *testing.T) {
	reserving := hardPolicy(evict.MemoryAvailable, "100Mi")
	reserving.SystemReserved = v1.ResourceList{v1.ResourceMemory: resource.MustParse("500Mi")}
	oversized := &evict.Policy{Thresholds: reserving.Thresholds, SystemReserved: v1.ResourceList{v1.ResourceMemory: resource.MustParse("950Mi")}}
	for name, tc := range map[string]struct {
		policy  *evict.Policy
		machine *machine
		want    []string
	}{
		"memory": {hardPolicy(evict.MemoryAvailable, "999Mi"), &machine{loads: []load{
			{name: "within", priority: -5, request: 400, memory: 300}, {name: "important", priority: 10, memory: 200},
			{name: "far above", memory: 60}, {name: "just above", request: 90, memory: 100}, {name: "critical", priority: 2e9, memory: 300},
		}}, []string{"far above", "just above", "important", "within"}},
		"one is enough":   {evict.DefaultPolicy(), &machine{loads: []load{{name: "a", memory: 450}, {name: "b", memory: 500}}}, []string{"b"}},
		"reserved memory": {reserving, &machine{loads: []load{{name: "a", memory: 250}, {name: "b", memory: 200}}}, []string{"a"}},
		"shared disk":     {evict.DefaultPolicy(), &machine{loads: []load{{name: "a", volume: 400}, {name: "b", volume: 200, layer: 300}}}, []string{"b"}},
		"unused images":   {evict.DefaultPolicy(), &machine{images: 500, loads: []load{{name: "a", volume: 450}}}, nil},
		"nodefs alone": {evict.DefaultPolicy(), &machine{imageFS: 9000, loads: []load{{name: "a", volume: 600}, {name: "b", volume: 350, layer: 4000}}},
			[]string{"a"}},
		"imagefs alone": {evict.DefaultPolicy(), &machine{imageFS: 500, loads: []load{{name: "a", volume: 600, layer: 150}, {name: "b", layer: 300}}},
			[]string{"b"}},
		"inodes": {evict.DefaultPolicy(), &machine{loads: []load{{name: "a", volume: 500, inodes: 60}, {name: "b", inodes: 900}}}, []string{"b"}},
		"pids": {hardPolicy(evict.PIDAvailable, "500"), &machine{loads: []load{
			{name: "few", processes: 10}, {name: "many", processes: 50}, {name: "important", priority: 1, processes: 900},
		}}, []string{"many", "few", "important"}},
		"reservation that does not fit": {oversized, &machine{loads: []load{{name: "a", memory: 1}}}, nil},
		"no thresholds":                 {&evict.Policy{}, &machine{loads: []load{{name: "a", memory: 999, volume: 999}}}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, tc.machine.run(t, tc.policy)); diff != "" {
				t.Errorf("evicted pods (-want +got):\n%s", diff)
			}
		})
	}
}

func TestAwaitedImagesGoAfterUnusedOnesAndBeforeAnyPod(t *testing.T) {
	policy := &evict.Policy{Thresholds: slices.Concat(
		hardPolicy(evict.NodeFSAvailable, "250Mi").Thresholds, hardPolicy(evict.ImageFSAvailable, "250Mi").Thresholds,
	)}
	for name, c := range map[string]struct {
		machine       *machine
		kept, evicted bool
	}{
		"there is no pressure":       {&machine{loads: []load{{name: "a", volume: 640}}}, true, false},
		"unused images are enough":   {&machine{images: 100, loads: []load{{name: "a", volume: 600}}}, true, false},
		"they are not":               {&machine{images: 100, loads: []load{{name: "a", volume: 700}}}, false, false},
		"nothing is enough":          {&machine{loads: []load{{name: "a", volume: 800}}}, false, true},
		"another filesystem is full": {&machine{imageFS: 9000, loads: []load{{name: "a", volume: 800}}}, true, true},
	} {
		c.machine.awaited = 100
		evicted := c.machine.run(t, policy)
		if c.machine.awaited > 0 != c.kept || len(evicted) > 0 != c.evicted {
			t.Errorf("%s: %d MiB of awaited images are left, and %v are evicted", name, c.machine.awaited, evicted)
		}
	}
}

func TestStaleSignalsEvictNothing(t *testing.T) {
	full := []load{{name: "a", memory: 990, volume: 990}}
	stale := (&machine{loads: full}).facts()
	for name, m := range map[string]*machine{
		"the host has recovered": {polled: stale, loads: []load{{name: "a", memory: 1}}},
		"the link is down":       {polled: stale, loads: full, down: true},
	} {
		if evicted := m.run(t, evict.DefaultPolicy()); len(evicted) > 0 {
			t.Errorf("%s: evicted %v", name, evicted)
		}
	}
}

func TestStatsAreNotRequestedWithoutPressure(t *testing.T) {
	policy := evict.DefaultPolicy()
	policy.KubeReserved = v1.ResourceList{v1.ResourceMemory: resource.MustParse("200Mi")}
	m := &machine{loads: []load{{name: "a", memory: 600}}}
	if m.run(t, policy); m.statsRead > 0 {
		t.Errorf("container stats were read %d times", m.statsRead)
	}
}

func TestEvictionHasTheKubeletsMessageAndGracePeriod(t *testing.T) {
	for _, tc := range []struct{ threshold, maxGrace, want time.Duration }{
		{0, time.Minute, time.Second}, {time.Minute, 10 * time.Second, 10 * time.Second}, {time.Minute, time.Hour, 30 * time.Second},
		{time.Minute, -time.Second, 30 * time.Second},
	} {
		policy := hardPolicy(evict.MemoryAvailable, "100Mi")
		policy.Thresholds[0].GracePeriod, policy.MaxPodGracePeriod = tc.threshold, tc.maxGrace
		m := &machine{loads: []load{{name: "a", request: 10, memory: 920}}}
		if len(m.run(t, policy)) != 1 {
			t.Fatalf("%+v: evictions %+v", tc, m.evictions)
		}
		want := Eviction{
			Pod: m.evictions[0].Pod, Signal: evict.MemoryAvailable, Grace: tc.want,
			Message: "The node was low on resource: memory. Threshold quantity: 100Mi, available: 80Mi. " +
				"Container main was using 920Mi, request is 10Mi, has larger consumption of memory. ",
			Annotations: map[string]string{"starved_resource": "memory", "offending_containers": "main", "offending_containers_usage": "920Mi"},
		}
		if diff := cmp.Diff(want, m.evictions[0]); diff != "" {
			t.Errorf("%+v (-want +got):\n%s", tc, diff)
		}
	}
}
