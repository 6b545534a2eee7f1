// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stats

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/containerd/errdefs"
	"github.com/google/go-cmp/cmp"
	"github.com/opencontainers/cgroups"
	"google.golang.org/protobuf/testing/protocmp"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
)

type fakeRuntime struct {
	statuses  map[string]*runtimeapi.ContainerStatus
	processes map[string]cri.Process
	inspected int
}

func (f *fakeRuntime) ContainerStatus(_ context.Context, id string) (*runtimeapi.ContainerStatus, error) {
	if status := f.statuses[id]; status != nil {
		return status, nil
	}
	return nil, errdefs.ErrNotFound
}

func (f *fakeRuntime) ContainerProcess(_ context.Context, id string) (cri.Process, error) {
	f.inspected++
	return f.processes[id], nil
}

func (f *fakeRuntime) SandboxProcess(ctx context.Context, id string) (cri.Process, error) {
	return f.ContainerProcess(ctx, id)
}

func write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestCountersFromCgroupV1AndV2(t *testing.T) {
	cgroups.TestMode = true // allows files outside a cgroup filesystem
	const scope = "a.slice/a-b.slice/cri-containerd-c.scope/"
	for name, test := range map[string]struct {
		path  string
		files map[string]string
	}{
		"v1 with cgroupfs": {"/a/c", map[string]string{
			"cpu/a/c/cpu.stat":                 "nr_periods 10\nnr_throttled 4\nthrottled_time 250000000\n",
			"memory/a/c/memory.stat":           "cache 1\ntotal_cache 6\ntotal_mapped_file 1\ntotal_active_file 2\ntotal_inactive_file 4\n",
			"memory/a/c/memory.usage_in_bytes": "7\n", "memory/a/c/memory.max_usage_in_bytes": "9\n",
			"memory/a/c/memory.failcnt": "0\n", "memory/a/c/memory.limit_in_bytes": "10\n",
			"cpu/a/c/cgroup.procs":          "11\n12\n",
			"memory/a/c/memory.oom_control": "oom_kill_disable 0\noom_kill 2\n",
			"pids/a/c/pids.current":         "3\n", "pids/a/c/pids.max": "50\n",
			"blkio/a/c/blkio.throttle.io_serviced":      "8:0 Read 1\n8:0 Write 2\nTotal 3\n",
			"blkio/a/c/blkio.throttle.io_service_bytes": "8:0 Read 512\n8:0 Write 1024\nTotal 1536\n",
		}},
		"v2 with systemd": {"a-b.slice:cri-containerd:c", map[string]string{
			"cgroup.controllers":     "cpu memory pids io\n",
			scope + "cpu.stat":       "nr_periods 10\nnr_throttled 4\nthrottled_usec 250000\n",
			scope + "memory.stat":    "file 6\nfile_mapped 1\nactive_file 2\ninactive_file 4\n",
			scope + "memory.current": "7\n", scope + "memory.peak": "9\n", scope + "memory.max": "10\n",
			scope + "cgroup.procs":  "11\n12\n",
			scope + "memory.events": "oom 1\noom_kill 2\n",
			scope + "pids.current":  "3\n", scope + "pids.max": "50\n",
			scope + "io.stat": "8:0 rbytes=512 wbytes=1024 rios=1 wios=2\n",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			write(t, filepath.Join(root, "sys/fs/cgroup"), test.files)
			write(t, root, map[string]string{"sys/dev/block/other": ""})
			if err := os.Symlink("../../devices/block/sda", filepath.Join(root, "sys/dev/block/8:0")); err != nil {
				t.Fatal(err)
			}
			s := &Service{SystemRoot: root, Runtime: &fakeRuntime{processes: map[string]cri.Process{
				"c": {Node: "n", CgroupsPath: test.path}, "foreign": {CgroupsPath: test.path}, "gone": {Node: "n", CgroupsPath: "/gone"}, "vm": {Node: "n"},
			}}}
			got, err := s.ReadCounters(t.Context(), &statspb.ReadCountersRequest{ContainerIds: []string{"c", "foreign", "gone", "vm"}})
			want := map[string]*statspb.Container{"c": {
				CpuPeriods: 10, CpuThrottledPeriods: 4, CpuThrottledNanoseconds: 25e7, MemoryCacheBytes: 6, OomKills: 2, Threads: 3,
				Disks: map[string]*statspb.Disk{"/dev/sda": {Reads: 1, Writes: 2, ReadBytes: 512, WrittenBytes: 1024}},
				Details: &statspb.Details{
					MemoryMaxUsageBytes: 9, MemoryMappedFileBytes: 1, MemoryActiveFileBytes: 2, MemoryInactiveFileBytes: 4,
					Processes: 2, ThreadsMax: 50,
				},
			}}
			if diff := cmp.Diff(want, got.GetContainers(), protocmp.Transform()); diff != "" || err != nil {
				t.Errorf("error %v, counters (-want +got):\n%s", err, diff)
			}
		})
	}
}

func TestSandboxCountersRequireItsOwnProcess(t *testing.T) {
	root := t.TempDir()
	write(t, root, map[string]string{
		"proc/7/cgroup":  "0::/pod/box\n",
		"proc/7/net/dev": "header\nheader\n lo: 9 9 0 0 0 0 0 0 9 9 0 0 0 0 0 0\n eth0: 1 2 3 4 0 0 0 0 5 6 7 8 0 0 0 0\n",
	})
	runtime := &fakeRuntime{processes: map[string]cri.Process{"box": {Node: "n", PID: 7, Image: "pause"}, "stale": {Node: "n", PID: 7, Image: "pause"}}}
	s := &Service{SystemRoot: root, Runtime: runtime}
	want := map[string]*statspb.Sandbox{"stale": {Image: "pause"}, "box": {Image: "pause", Interfaces: []*statspb.Interface{{
		Name:     "eth0",
		Received: &statspb.Traffic{Bytes: 1, Packets: 2, Errors: 3, Dropped: 4}, Transmitted: &statspb.Traffic{Bytes: 5, Packets: 6, Errors: 7, Dropped: 8},
	}}}}
	for range 2 {
		got, err := s.ReadCounters(t.Context(), &statspb.ReadCountersRequest{SandboxIds: []string{"box", "stale"}})
		if diff := cmp.Diff(want, got.GetSandboxes(), protocmp.Transform()); diff != "" || err != nil {
			t.Errorf("error %v, sandboxes (-want +got):\n%s", err, diff)
		}
	}
	if runtime.inspected != 2 {
		t.Errorf("two sandboxes were inspected %d times", runtime.inspected)
	}
}

func TestStorageCoversVolumesLogsAndThePodsOwnClaims(t *testing.T) {
	root, logs := t.TempDir(), t.TempDir()
	dirs, err := poddir.Open(root, logs, "/")
	if err != nil {
		t.Fatal(err)
	}
	defer dirs.Close()
	const size = 1 << 16
	data := strings.Repeat("x", size)
	write(t, filepath.Join(root, "pods/uid"), map[string]string{
		"volumes/kubernetes.io~empty-dir/scratch/a/b": data, "volumes/kubernetes.io~secret/key/a": data, "etc-hosts": "x",
	})
	write(t, logs, map[string]string{"ns_web_uid/app/0.log": data})
	container := func(uid string) *runtimeapi.ContainerStatus {
		return &runtimeapi.ContainerStatus{Labels: map[string]string{cri.LabelPodUID: uid}, Mounts: []*runtimeapi.Mount{{ContainerPath: "/data/", HostPath: root}}}
	}
	s := &Service{Dirs: dirs, Timeout: time.Minute, Runtime: &fakeRuntime{
		statuses: map[string]*runtimeapi.ContainerStatus{"own": container("uid"), "other": container("another")},
	}}
	req := &statspb.MeasureStorageRequest{Uid: "uid", Namespace: "ns", Name: "web", Claims: map[string]*statspb.Mount{
		"claim": {ContainerId: "own", ContainerPath: "/data"}, "unmounted": {ContainerId: "own", ContainerPath: "/etc"},
		"foreign": {ContainerId: "other", ContainerPath: "/data"}, "removed": {ContainerId: "gone", ContainerPath: "/data"},
	}}
	got, err := s.MeasureStorage(t.Context(), req)
	if err != nil || len(got.GetVolumes()) != 3 || got.GetVolumes()["claim"].GetCapacityBytes() == 0 || got.GetOther().GetInodesUsed() != 1 {
		t.Fatalf("got %v, %v", got, err)
	}
	for _, test := range []struct {
		usage  *statspb.Usage
		inodes uint64
	}{{got.GetVolumes()["scratch"], 3}, {got.GetVolumes()["key"], 2}, {got.GetLogs()["app"], 2}} {
		if u := test.usage; u.GetUsedBytes() < size || u.GetUsedBytes() >= 2*size || u.GetInodesUsed() != test.inodes || u.GetCapacityBytes() == 0 {
			t.Errorf("got %v, want about %d bytes in %d inodes", u, size, test.inodes)
		}
	}
	req.Uid = "../uid"
	if _, err := s.MeasureStorage(t.Context(), req); err == nil {
		t.Error("a UID with a path separator is accepted")
	}
}
