// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package usage

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/validate"
)

// countedKinds are the volume kinds that count toward a pod's ephemeral storage.
var countedKinds = []host.VolumeKind{host.EmptyDirVolume, host.ConfigMapVolume}

// DefaultTimeout is the usual Meter.Timeout. It is shorter than the node's timeout for the request.
const DefaultTimeout = time.Minute

// Meter measures the disk usage of pods.
type Meter struct {
	Dirs    *poddir.Manager
	Runtime host.Runtime
	// Timeout bounds the time spent walking the files of one pod.
	Timeout time.Duration
}

// PodUsage measures the disk usage of a pod. As with the kubelet, containers that are not running do not count.
func (m *Meter) PodUsage(ctx context.Context, pod host.Pod, layers bool) (*host.PodUsage, error) {
	if err := validate.Pod(pod); err != nil {
		return nil, err
	}
	out := &host.PodUsage{Volumes: map[string]int64{}, Containers: map[string]host.ContainerUsage{}}
	device, err := m.device(poddir.Path(pod.UID))
	if errors.Is(err, fs.ErrNotExist) {
		return out, nil
	}
	if err != nil {
		return nil, fmt.Errorf("inspecting the directory of pod %s: %w", pod.UID, err)
	}
	running, err := m.runningContainers(ctx, pod.UID)
	if err != nil {
		return nil, err
	}
	if err := m.addFiles(ctx, out, pod, device, running); err != nil {
		return nil, err
	}
	if !layers || len(running) == 0 {
		return out, nil
	}
	stats, err := m.Runtime.SelectStats(ctx, map[string]string{cri.LabelPodUID: string(pod.UID)})
	if err != nil {
		return nil, err
	}
	addLayers(out, stats, device, running)
	return out, nil
}

// runningContainers returns the IDs of the pod's running containers, by container name.
func (m *Meter) runningContainers(ctx context.Context, uid types.UID) (map[string]string, error) {
	containers, err := m.Runtime.SelectContainers(ctx, map[string]string{cri.LabelPodUID: string(uid)})
	if err != nil {
		return nil, fmt.Errorf("listing the containers of pod %s: %w", uid, err)
	}
	running := map[string]string{}
	for _, c := range containers {
		if c.GetState() == runtimeapi.ContainerState_CONTAINER_RUNNING {
			running[c.GetMetadata().GetName()] = c.GetId()
		}
	}
	return running, nil
}

// addFiles adds the hosts file, logs and volumes to out. Reaching Timeout is not an error; out is then a lower bound.
func (m *Meter) addFiles(ctx context.Context, out *host.PodUsage, pod host.Pod, device uint64, running map[string]string) error {
	counting, stop := context.WithTimeout(ctx, m.Timeout)
	defer stop()
	if info, err := m.Dirs.Root.Lstat(filepath.Join(poddir.Path(pod.UID), poddir.HostsFile)); err == nil {
		out.Other += fsutil.Allocated(info)
	}
	err := m.addLogs(counting, out, pod, running)
	if err != nil {
		err = fmt.Errorf("measuring the logs of pod %s: %w", pod.UID, err)
	}
	for _, kind := range countedKinds {
		if err != nil {
			break
		}
		if err = m.addVolumes(counting, out, poddir.VolumePath(pod.UID, kind, ""), device); err != nil {
			err = fmt.Errorf("measuring the volumes of pod %s: %w", pod.UID, err)
		}
	}
	if ctx.Err() == nil && counting.Err() != nil {
		return nil
	}
	return err
}

// addVolumes measures the volumes in dir, except memory-backed ones, which are on another device. The order is random, so that a
// volume with too many files to walk in time does not hide the others every time.
func (m *Meter) addVolumes(ctx context.Context, out *host.PodUsage, dir string, device uint64) error {
	entries, err := fsutil.ReadDir(m.Dirs.Root, dir)
	if err != nil {
		return err
	}
	rand.Shuffle(len(entries), func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
	for _, entry := range entries {
		if !entry.IsDir() || validate.Label("volume", entry.Name()) != nil {
			continue
		}
		u, err := fsutil.DiskUsage(ctx, m.Dirs.Root, filepath.Join(dir, entry.Name()))
		if u.Device == device {
			out.Volumes[entry.Name()] = u.Bytes
			out.Inodes += u.Inodes
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addLogs measures the log directories of running containers, and any files directly in the pod's log directory.
func (m *Meter) addLogs(ctx context.Context, out *host.PodUsage, pod host.Pod, running map[string]string) error {
	dir := poddir.LogPath(pod)
	entries, err := fsutil.ReadDir(m.Dirs.Logs(), dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if !entry.IsDir() {
			if info, err := entry.Info(); err == nil {
				out.Other += fsutil.Allocated(info)
			}
			continue
		}
		if running[entry.Name()] == "" {
			continue
		}
		u, err := fsutil.DiskUsage(ctx, m.Dirs.Logs(), filepath.Join(dir, entry.Name()))
		c := out.Containers[entry.Name()]
		c.Logs = u.Bytes
		out.Inodes += u.Inodes
		out.Containers[entry.Name()] = c
		if err != nil {
			return err
		}
	}
	return nil
}

// addLayers adds the writable layers of the running containers to out.
func addLayers(out *host.PodUsage, stats []*runtimeapi.ContainerStats, device uint64, running map[string]string) {
	for _, s := range stats {
		name := s.GetAttributes().GetMetadata().GetName()
		if running[name] != s.GetAttributes().GetId() {
			continue
		}
		layer := s.GetWritableLayer()
		c := out.Containers[name]
		c.Layer = int64(layer.GetUsedBytes().GetValue())           //nolint:gosec // no disk has 2^63 bytes
		out.LayerInodes += int64(layer.GetInodesUsed().GetValue()) //nolint:gosec // nor as many inodes
		var st unix.Stat_t
		if at := layer.GetFsId().GetMountpoint(); at != "" && unix.Stat(at, &st) == nil {
			c.Elsewhere = st.Dev != device
		}
		out.Containers[name] = c
	}
}

// device returns the device number of a path relative to the root directory.
func (m *Meter) device(path string) (uint64, error) {
	info, err := m.Dirs.Root.Lstat(path)
	if err != nil {
		return 0, err
	}
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		return st.Dev, nil
	}
	return 0, errors.New("stat returned no device number")
}
