// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/containerd/errdefs"
	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	testingclock "k8s.io/utils/clock/testing"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
)

// noon is the time of all samples, on a host whose clock agrees with the node's.
var noon = time.Unix(1_900_000_000, 0)

// newUsageBed returns a server whose host reports a pod with two running containers and one exited container. broken makes it fail.
func newUsageBed(t *testing.T, changes ...func(*bed, *Options)) (b *bed, broken *error) {
	t.Helper()
	labels := map[string]string{cri.LabelPodUID: "uid-used", cri.LabelPodName: "used", cri.LabelPodNamespace: "ns"}
	number := func(n uint64) *runtimeapi.UInt64Value { return &runtimeapi.UInt64Value{Value: n} }
	stats := func(id, name string, cpu, memory uint64) *runtimeapi.ContainerStats {
		return &runtimeapi.ContainerStats{
			Attributes: &runtimeapi.ContainerAttributes{Id: id, Metadata: &runtimeapi.ContainerMetadata{Name: name}, Labels: labels},
			Cpu:        &runtimeapi.CpuUsage{Timestamp: noon.UnixNano(), UsageCoreNanoSeconds: number(cpu), UsageNanoCores: number(cpu / 100)},
			Memory:     &runtimeapi.MemoryUsage{WorkingSetBytes: number(memory), UsageBytes: number(2 * memory), AvailableBytes: number(5)},
		}
	}
	app := stats("1", "app", 1.5e9, 100)
	app.Memory.Psi = &runtimeapi.PsiStats{Some: &runtimeapi.PsiData{Total: 3e9, Avg10: 1.5}, Full: &runtimeapi.PsiData{Total: 2e9}}
	app.Memory.PageFaults = number(8)
	app.Swap = &runtimeapi.SwapUsage{SwapUsageBytes: number(6)}
	app.WritableLayer = &runtimeapi.FilesystemUsage{Timestamp: noon.UnixNano(), UsedBytes: number(7), InodesUsed: number(3)}
	eth0 := &runtimeapi.NetworkInterfaceUsage{Name: "eth0", RxBytes: number(11), RxErrors: number(0), TxBytes: number(12), TxErrors: number(1)}
	broken = new(error)
	return newBed(t, func(b *bed, o *Options) {
		b.view.pods = append(b.view.pods, &v1.Pod{Namespace: "ns", Name: "used", UID: "uid-used"})
		b.view.observed["uid-used"] = &cri.PodStatus{
			UID: "uid-used", Sandboxes: []cri.SandboxStatus{{ID: "box", Ready: true, CreatedAt: noon.Add(-time.Hour)}},
			Containers: []cri.ContainerStatus{
				{
					ID: "1", Name: "app", Image: "img", State: cri.ContainerRunning, StartedAt: noon.Add(-time.Minute),
					Resources: &cri.LinuxResources{CPUShares: 512, CPUPeriod: 100000, CPUQuota: 50000, MemoryLimitBytes: 1000},
				},
				{ID: "2", Name: "side", Image: "img", State: cri.ContainerRunning, StartedAt: noon},
				{ID: "3", Name: "done", State: cri.ContainerExited},
			},
		}
		o.Clock = testingclock.NewFakeClock(noon)
		o.Facts = func() *host.Facts {
			return &host.Facts{
				Clock: noon, BootedAt: noon.Add(-24 * time.Hour), CPUs: 4, CPUTime: 90 * time.Second, MemoryBytes: 1000, MemoryAvailable: 400, PIDMax: 100, PIDsRunning: 9,
				Filesystems: []host.Filesystem{
					{Purpose: "nodefs", CapacityBytes: 50, AvailableBytes: 20, Inodes: 10, InodesAvailable: 4},
					{Purpose: "imagefs", CapacityBytes: 60, AvailableBytes: 30, Inodes: 12, InodesAvailable: 5},
				},
			}
		}
		o.Stats = func(context.Context) ([]*runtimeapi.ContainerStats, error) {
			return []*runtimeapi.ContainerStats{app, stats("2", "side", 5e8, 20), stats("3", "done", 9e9, 900)}, *broken
		}
		o.SandboxStats = func(context.Context) ([]*runtimeapi.PodSandboxStats, error) {
			return []*runtimeapi.PodSandboxStats{{
				Attributes: &runtimeapi.PodSandboxAttributes{Labels: labels},
				Linux: &runtimeapi.LinuxPodSandboxStats{
					Cpu:    &runtimeapi.CpuUsage{Timestamp: noon.UnixNano(), UsageCoreNanoSeconds: number(7e9), UsageNanoCores: number(3e7)},
					Memory: &runtimeapi.MemoryUsage{WorkingSetBytes: number(130), UsageBytes: number(250), AvailableBytes: number(870)},
					Network: &runtimeapi.NetworkUsage{
						Timestamp: noon.UnixNano(), DefaultInterface: eth0, Interfaces: []*runtimeapi.NetworkInterfaceUsage{eth0},
					},
				},
			}}, *broken
		}
		for _, change := range changes {
			change(b, o)
		}
	}), broken
}

// metricsAt returns what is served at a path, without times.
func (b *bed) metricsAt(t *testing.T, path string) map[string]string {
	t.Helper()
	code, body := b.get(t, path)
	if code != http.StatusOK {
		t.Fatalf("%d %s", code, body)
	}
	out := map[string]string{}
	for line := range strings.Lines(body) {
		if fields := strings.Fields(line); fields[0] != "#" {
			out[fields[0]] = fields[1]
		}
	}
	return out
}

func TestResourceMetricsReportRunningContainerUsage(t *testing.T) {
	hostTime := noon
	var sandboxErr error
	b, broken := newUsageBed(t, func(_ *bed, o *Options) {
		o.HostTime = func() time.Time { return hostTime }
		sandboxStats := o.SandboxStats
		o.SandboxStats = func(ctx context.Context) ([]*runtimeapi.PodSandboxStats, error) {
			if sandboxErr != nil {
				return nil, sandboxErr
			}
			return sandboxStats(ctx)
		}
	})
	want := map[string]string{
		"resource_scrape_error": "0", "node_cpu_usage_seconds_total": "90", "node_memory_working_set_bytes": "600",
		`container_swap_usage_bytes{container="app",namespace="ns",pod="used"}`:         "6",
		`pod_cpu_usage_seconds_total{namespace="ns",pod="used"}`:                        "7",
		`pod_memory_working_set_bytes{namespace="ns",pod="used"}`:                       "130",
		`container_cpu_usage_seconds_total{container="app",namespace="ns",pod="used"}`:  "1.5",
		`container_cpu_usage_seconds_total{container="side",namespace="ns",pod="used"}`: "0.5",
		`container_memory_working_set_bytes{container="app",namespace="ns",pod="used"}`: "100", `container_memory_working_set_bytes{container="side",namespace="ns",pod="used"}`: "20",
		`container_start_time_seconds{container="app",namespace="ns",pod="used"}`: "1.89999994e+09", `container_start_time_seconds{container="side",namespace="ns",pod="used"}`: "1.9e+09",
	}
	if diff := cmp.Diff(want, b.metricsAt(t, "/metrics/resource")); diff != "" {
		t.Errorf("metrics (-want +got):\n%s", diff)
	}
	hostTime = noon.Add(time.Second) // as in a new sample
	const start = `container_start_time_seconds{container="app",namespace="ns",pod="used"}`
	if got := b.metricsAt(t, "/metrics/resource")[start]; got != want[start] {
		t.Errorf("the start of a container that runs moves to %s", got)
	}
	sandboxErr = errdefs.ErrNotImplemented
	got := b.metricsAt(t, "/metrics/resource")
	if sum, reported := got[`pod_cpu_usage_seconds_total{namespace="ns",pod="used"}`]; reported {
		t.Errorf("the CPU time of a pod with an unreadable cgroup is %s, which would decrease when a container restarts", sum)
	}
	if sum := got[`pod_memory_working_set_bytes{namespace="ns",pod="used"}`]; sum != "120" {
		t.Errorf("the working set of a pod with an unreadable cgroup is %s, want that of its containers", sum)
	}
	*broken = errdefs.ErrUnavailable
	if got := b.metricsAt(t, "/metrics/resource")["resource_scrape_error"]; got != "1" {
		t.Errorf("without the host: resource_scrape_error %s", got)
	}
}

func TestCadvisorMetricsMatchUpstreamNamesAndLabels(t *testing.T) {
	b, broken := newUsageBed(t)
	app := `{container="app",id="/1",image="img",name="1",namespace="ns",pod="used"}`
	side := `{container="side",id="/2",image="img",name="2",namespace="ns",pod="used"}`
	faults := `container_memory_failures_total{container="app",failure_type="pgfault",id="/1",image="img",name="1",namespace="ns",pod="used",`
	network := `{container="",id="/poduid-used",image="",interface="eth0",name="box",namespace="ns",pod="used"}`
	want := map[string]string{
		"container_scrape_error": "0", "machine_cpu_cores": "4", "machine_memory_bytes": "1000",
		`container_cpu_usage_seconds_total{container="",cpu="total",id="/",image="",name="",namespace="",pod=""}`:                "90",
		`container_memory_working_set_bytes{container="",id="/",image="",name="",namespace="",pod=""}`:                           "600",
		`container_cpu_usage_seconds_total{container="app",cpu="total",id="/1",image="img",name="1",namespace="ns",pod="used"}`:  "1.5",
		`container_cpu_usage_seconds_total{container="side",cpu="total",id="/2",image="img",name="2",namespace="ns",pod="used"}`: "0.5",
		"container_memory_working_set_bytes" + app: "100", "container_memory_working_set_bytes" + side: "20",
		"container_memory_usage_bytes" + app: "200", "container_memory_usage_bytes" + side: "40",
		"container_start_time_seconds" + app: "1.89999994e+09", "container_start_time_seconds" + side: "1.9e+09",
		"container_pressure_memory_waiting_seconds_total" + app: "3", "container_pressure_memory_stalled_seconds_total" + app: "2",
		faults + `scope="container"}`: "8", faults + `scope="hierarchy"}`: "8", "container_memory_swap" + app: "6",
		"container_last_seen" + app: "1.9e+09", "container_last_seen" + side: "1.9e+09",
		"container_fs_limit_bytes" + app: "60", "container_fs_limit_bytes" + side: "60",
		"container_fs_usage_bytes" + app: "7", "container_spec_memory_limit_bytes" + app: "1000",
		"container_spec_cpu_shares" + app: "512", "container_spec_cpu_period" + app: "100000", "container_spec_cpu_quota" + app: "50000",
		"container_network_receive_bytes_total" + network: "11", "container_network_receive_errors_total" + network: "0",
		"container_network_transmit_bytes_total" + network: "12", "container_network_transmit_errors_total" + network: "1",
	}
	if diff := cmp.Diff(want, b.metricsAt(t, "/metrics/cadvisor")); diff != "" {
		t.Errorf("metrics (-want +got):\n%s", diff)
	}
	*broken = errdefs.ErrUnavailable
	if got := b.metricsAt(t, "/metrics/cadvisor")["container_scrape_error"]; got != "1" {
		t.Errorf("without the host: container_scrape_error %s", got)
	}
}
