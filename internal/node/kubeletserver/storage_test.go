// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	v1 "k8s.io/api/core/v1"
	stats "k8s.io/kubelet/pkg/apis/stats/v1alpha1"
	testingclock "k8s.io/utils/clock/testing"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
)

// fakeStats reports the usage of the pod of newUsageBed.
type fakeStats struct {
	statspb.UnimplementedStatsServiceServer
	measured atomic.Int64
	hung     atomic.Bool
}

func (f *fakeStats) register(server grpc.ServiceRegistrar) {
	statspb.RegisterStatsServiceServer(server, f)
}

func (f *fakeStats) MeasureStorage(ctx context.Context, req *statspb.MeasureStorageRequest) (*statspb.MeasureStorageResponse, error) {
	f.measured.Add(1)
	if f.hung.Load() {
		<-ctx.Done()
	}
	used := func(bytes uint64) *statspb.Usage {
		return &statspb.Usage{UsedBytes: bytes, InodesUsed: 1, CapacityBytes: 90, AvailableBytes: 80, Inodes: 70, InodesFree: 60}
	}
	out := &statspb.MeasureStorageResponse{
		Volumes: map[string]*statspb.Usage{"disk": used(100), "memory": used(1e6), "config": used(1000), "secret": used(1e6)},
		Logs:    map[string]*statspb.Usage{"app": used(20)}, Other: used(10_000),
	}
	for name, mount := range req.GetClaims() {
		if mount.GetContainerId() == "1" && mount.GetContainerPath() == "/"+name {
			out.Volumes[name] = used(5)
		}
	}
	return out, nil
}

func (*fakeStats) ReadCounters(_ context.Context, req *statspb.ReadCountersRequest) (*statspb.ReadCountersResponse, error) {
	traffic := func(name string) *statspb.Interface {
		return &statspb.Interface{Name: name, Received: &statspb.Traffic{Bytes: 1, Packets: 2, Dropped: 3}, Transmitted: &statspb.Traffic{Bytes: 4, Packets: 5}}
	}
	out := &statspb.ReadCountersResponse{
		Containers: map[string]*statspb.Container{}, Sandboxes: map[string]*statspb.Sandbox{},
		Machine: &statspb.Machine{Interfaces: []*statspb.Interface{traffic("cni0"), traffic("ens3")}, DefaultInterface: "ens3", MemoryUsageBytes: 700},
	}
	for _, id := range req.GetContainerIds() {
		out.Containers[id] = &statspb.Container{MemoryCacheBytes: 6, Disks: map[string]*statspb.Disk{"/dev/vda": {WrittenBytes: 8}}}
	}
	if c := out.Containers["1"]; c != nil {
		c.CpuPeriods, c.CpuThrottledPeriods, c.CpuThrottledNanoseconds = 10, 4, 25e7
		c.Details = &statspb.Details{MemoryMaxUsageBytes: 300, MemoryFailures: 7, Processes: 2}
	}
	for _, id := range req.GetSandboxIds() {
		out.Sandboxes[id] = &statspb.Sandbox{Image: "pause", Interfaces: []*statspb.Interface{traffic("eth0")}}
	}
	return out, nil
}

func newStorageBed(t *testing.T, register func(grpc.ServiceRegistrar)) *bed {
	t.Helper()
	claim := v1.VolumeSource{PersistentVolumeClaim: &v1.PersistentVolumeClaimVolumeSource{ClaimName: "data"}}
	b, _ := newUsageBed(t, func(b *bed, o *Options) {
		o.HostServices, o.Gatherer = hostServices(t, register), prometheus.NewRegistry()
		b.view.pods = []*v1.Pod{{
			Namespace: "ns", Name: "used", UID: "uid-used",
			Spec: v1.PodSpec{
				Containers: []v1.Container{{Name: "app", VolumeMounts: []v1.VolumeMount{
					{Name: "claim", MountPath: "/claim/"}, {Name: "again", MountPath: "again"}, {Name: "scratch", MountPath: "/scratch"},
				}}},
				Volumes: []v1.Volume{
					{Name: "disk", EmptyDir: &v1.EmptyDirVolumeSource{}},
					{Name: "memory", EmptyDir: &v1.EmptyDirVolumeSource{Medium: v1.StorageMediumMemory}},
					{Name: "config", ConfigMap: &v1.ConfigMapVolumeSource{}},
					{Name: "secret", Secret: &v1.SecretVolumeSource{}},
					{Name: "path", HostPath: &v1.HostPathVolumeSource{}},
					{Name: "claim", VolumeSource: claim}, {Name: "again", VolumeSource: claim},
					{Name: "scratch", Ephemeral: &v1.EphemeralVolumeSource{}},
				},
			},
		}}
	})
	b.server.storageCache.wait = time.Minute
	return b
}

func (b *bed) requireMetrics(t *testing.T, path string, want map[string]string) {
	t.Helper()
	got := b.metricsAt(t, path)
	for series, value := range want {
		if got[series] != value {
			t.Errorf("%s: %s is %q, want %q", path, series, got[series], value)
		}
	}
}

func TestSummaryHasVolumesLogsAndEphemeralStorage(t *testing.T) {
	summary := newStorageBed(t, (&fakeStats{}).register).summary(t, "")
	pod, claims := summary.Pods[0], map[string]*stats.PVCReference{}
	for _, v := range pod.VolumeStats {
		claims[v.Name] = v.PVCRef
	}
	data := &stats.PVCReference{Namespace: "ns", Name: "data"}
	if diff := cmp.Diff(map[string]*stats.PVCReference{
		"disk": nil, "memory": nil, "config": nil, "secret": nil, "claim": data, "again": data, "scratch": {Namespace: "ns", Name: "used-scratch"},
	}, claims); diff != "" {
		t.Errorf("volumes (-want +got):\n%s", diff)
	}
	if logs := pod.Containers[0].Logs; *logs.UsedBytes != 20 || *logs.CapacityBytes != 90 {
		t.Errorf("logs use %d of %d bytes, want 20 of 90", *logs.UsedBytes, *logs.CapacityBytes)
	}
	// The hosts file, the ConfigMap, the emptyDir on disk, the logs and the writable layer count.
	if e := pod.EphemeralStorage; *e.UsedBytes != 11_127 || *e.InodesUsed != 7 || *e.CapacityBytes != 50 {
		t.Errorf("ephemeral storage is %d bytes and %d inodes on a filesystem of %d bytes", *e.UsedBytes, *e.InodesUsed, *e.CapacityBytes)
	}
	if n := summary.Node; n.Network.Name != "ens3" || *n.Network.TxBytes != 4 || *n.Memory.UsageBytes != 700 {
		t.Errorf("node network %+v, memory %+v", n.Network, n.Memory)
	}
}

func TestMetricsHaveClaimsAndLogs(t *testing.T) {
	const data = `{namespace="ns",persistentvolumeclaim="data"}`
	newStorageBed(t, (&fakeStats{}).register).requireMetrics(t, "/metrics", map[string]string{
		"kubelet_volume_stats_capacity_bytes" + data: "90", "kubelet_volume_stats_available_bytes" + data: "80", "kubelet_volume_stats_used_bytes" + data: "5",
		"kubelet_volume_stats_inodes" + data: "70", "kubelet_volume_stats_inodes_free" + data: "60", "kubelet_volume_stats_inodes_used" + data: "1",
		`kubelet_volume_stats_used_bytes{namespace="ns",persistentvolumeclaim="used-scratch"}`:                  "5",
		`kubelet_container_log_filesystem_used_bytes{container="app",namespace="ns",pod="used",uid="uid-used"}`: "20",
	})
}

func TestStorageIsMeasuredOnDemandWithoutBlockingScrapes(t *testing.T) {
	host := &fakeStats{}
	b := newStorageBed(t, host.register)
	clock := b.server.o.Clock.(*testingclock.FakeClock)
	expect := func(when, query string, want int64) {
		t.Helper()
		b.summary(t, query)
		b.server.storageCache.running.Wait()
		if got := host.measured.Load(); got != want {
			t.Fatalf("%s: %d measurements, want %d", when, got, want)
		}
	}
	expect("without a request for storage", "?only_cpu_and_memory=true", 0)
	expect("at the first scrape", "", 1)
	clock.Step(storagePeriod - time.Second)
	expect("within the period", "", 1)
	clock.Step(time.Second)
	expect("after the period", "", 2)
	status := b.view.observed["uid-used"]
	status.Containers = append(status.Containers, cri.ContainerStatus{ID: "4", Name: "late", State: cri.ContainerRunning})
	expect("after a container has started", "", 3)

	host.hung.Store(true)
	clock.Step(storagePeriod)
	if b.summary(t, "").Pods[0].EphemeralStorage == nil {
		t.Error("a scrape during a measurement lacks the previous result")
	}
	volumeSeries := func() []string {
		all := slices.Collect(maps.Keys(b.metricsAt(t, "/metrics")))
		return slices.DeleteFunc(all, func(series string) bool { return !strings.HasPrefix(series, "kubelet_volume_stats_") })
	}
	if len(volumeSeries()) == 0 {
		t.Error("the pod has no volume metrics")
	}
	b.view.pods = nil
	if left := volumeSeries(); len(left) > 0 {
		t.Errorf("%q remain after the pod is gone", left)
	}
}

func TestCadvisorMetricsHaveThrottlingAndSandboxLabels(t *testing.T) {
	const (
		app     = `{container="app",id="/1",image="img",name="1",namespace="ns",pod="used"}`
		side    = `{container="side",id="/2",image="img",name="2",namespace="ns",pod="used"}`
		network = `{container="",id="/poduid-used",image="pause",interface="eth0",name="box",namespace="ns",pod="used"}`
	)
	newStorageBed(t, (&fakeStats{}).register).requireMetrics(t, "/metrics/cadvisor", map[string]string{
		"container_cpu_cfs_periods_total" + app: "10", "container_cpu_cfs_throttled_periods_total" + app: "4",
		"container_cpu_cfs_throttled_seconds_total" + app: "0.25",
		"container_cpu_cfs_periods_total" + side:          "", // no CPU limit
		"container_memory_max_usage_bytes" + app:          "300", "container_memory_failcnt" + app: "7", "container_processes" + app: "2",
		"container_memory_cache" + side:                   "6",
		"container_network_receive_bytes_total" + network: "1", "container_network_receive_packets_total" + network: "2",
		"container_network_receive_packets_dropped_total" + network: "3", "container_network_transmit_packets_total" + network: "5",
		`container_fs_writes_bytes_total{container="app",device="/dev/vda",id="/1",image="img",name="1",namespace="ns",pod="used"}`: "8",
	})
}

func TestFailedStatsServiceLeavesTheStatsOfCRI(t *testing.T) {
	b := newStorageBed(t, func(grpc.ServiceRegistrar) {})
	if pod := b.summary(t, "").Pods[0]; pod.EphemeralStorage != nil || pod.VolumeStats != nil || *pod.Network.RxBytes != 11 {
		t.Errorf("got %+v", pod)
	}
	b.requireMetrics(t, "/metrics/cadvisor", map[string]string{
		"container_scrape_error": "0",
		`container_network_receive_bytes_total{container="",id="/poduid-used",image="",interface="eth0",name="box",namespace="ns",pod="used"}`: "11",
	})
}

func TestCSIVolumesAreMeasuredOnlyByTheirDrivers(t *testing.T) {
	b := newStorageBed(t, (&fakeStats{}).register)
	b.server.o.VolumeStats = func(context.Context, *v1.Pod) map[string]*statspb.Usage {
		return map[string]*statspb.Usage{"claim": {UsedBytes: 42}, "scratch": nil}
	}
	used := map[string]uint64{}
	for _, v := range b.summary(t, "").Pods[0].VolumeStats {
		used[v.Name] = *v.UsedBytes
	}
	if _, measured := used["scratch"]; used["claim"] != 42 || measured || used["disk"] != 100 {
		t.Errorf("used bytes: %v", used)
	}
}
