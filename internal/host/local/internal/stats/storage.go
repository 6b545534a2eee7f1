// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stats

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/validate"
	"github.com/tombolo-dev/tombolo/internal/host/lookup"
	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

// walkedKinds are the volume kinds that are measured file by file. emptyDirs come last, because they can use up the timeout.
var walkedKinds = []host.VolumeKind{host.ConfigMapVolume, host.SecretVolume, host.DownwardAPIVolume, host.ProjectedVolume, host.EmptyDirVolume}

// claimTimeout bounds the measurement of one claim, whose filesystem may hang.
const claimTimeout = 5 * time.Second

// MeasureStorage measures the volumes and logs of a pod. As with the kubelet, a volume that cannot be measured is omitted.
func (s *Service) MeasureStorage(ctx context.Context, req *statspb.MeasureStorageRequest) (*statspb.MeasureStorageResponse, error) {
	pod := host.Pod{UID: types.UID(req.GetUid()), Namespace: req.GetNamespace(), Name: req.GetName()}
	if err := validate.Pod(pod); err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	out := &statspb.MeasureStorageResponse{Volumes: map[string]*statspb.Usage{}, Logs: map[string]*statspb.Usage{}}
	if !s.Dirs.Exists(pod.UID) {
		return out, nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	for name, mount := range req.GetClaims() {
		if usage := s.measureClaim(ctx, pod.UID, mount); usage != nil {
			out.Volumes[name] = usage
		}
	}
	if info, err := s.Dirs.Root.Lstat(filepath.Join(poddir.Path(pod.UID), poddir.HostsFile)); err == nil {
		out.Other = &statspb.Usage{UsedBytes: unsigned(fsutil.Allocated(info)), InodesUsed: 1}
	}
	err := measureEach(ctx, s.Dirs.Logs(), poddir.LogPath(pod), out.Logs)
	for _, kind := range walkedKinds {
		err = errors.Join(err, measureEach(ctx, s.Dirs.Root, poddir.VolumePath(pod.UID, kind, ""), out.Volumes))
	}
	if err != nil {
		return nil, grpcutil.ToStatus(fmt.Errorf("measuring the files of pod %s: %w", pod.UID, err))
	}
	return out, nil
}

// measureClaim returns the usage of the filesystem behind a mount of one of the pod's containers, or nil if it is unknown.
func (s *Service) measureClaim(ctx context.Context, uid types.UID, mount *statspb.Mount) *statspb.Usage {
	ctx, cancel := context.WithTimeout(ctx, claimTimeout)
	defer cancel()
	status, err := s.Runtime.ContainerStatus(ctx, mount.GetContainerId())
	if err != nil || status.GetLabels()[cri.LabelPodUID] != string(uid) {
		return nil
	}
	for _, m := range status.GetMounts() {
		if path.Join("/", m.GetContainerPath()) == mount.GetContainerPath() {
			usage, _ := lookup.Once(ctx, "measure "+m.GetHostPath(), func() (*statspb.Usage, error) { return filesystem(m.GetHostPath()) })
			return usage
		}
	}
	return nil
}

// measureEach adds the usage of each subdirectory of dir to out, by name.
func measureEach(ctx context.Context, root *os.Root, dir string, out map[string]*statspb.Usage) error {
	entries, err := fsutil.ReadDir(root, dir)
	for _, entry := range entries {
		if !entry.IsDir() || validate.Label("name", entry.Name()) != nil {
			continue
		}
		name := filepath.Join(dir, entry.Name())
		tree, walkErr := fsutil.DiskUsage(ctx, root, name)
		if usage, err := filesystem(filepath.Join(root.Name(), name)); err == nil && walkErr == nil {
			usage.UsedBytes, usage.InodesUsed = unsigned(tree.Bytes), unsigned(tree.Inodes)
			out[entry.Name()] = usage
		}
	}
	return err
}

// filesystem returns the size and usage of the filesystem that holds name.
func filesystem(name string) (*statspb.Usage, error) {
	var st unix.Statfs_t
	if err := unix.Statfs(name, &st); err != nil {
		return nil, err
	}
	block := unsigned(st.Bsize)
	return &statspb.Usage{
		CapacityBytes: st.Blocks * block, AvailableBytes: st.Bavail * block, UsedBytes: (st.Blocks - min(st.Bfree, st.Blocks)) * block,
		Inodes: st.Files, InodesFree: st.Ffree, InodesUsed: st.Files - min(st.Ffree, st.Files),
	}, nil
}

// unsigned converts a size whose type depends on the architecture.
func unsigned[T int32 | uint32 | int64](n T) uint64 { return uint64(max(n, 0)) }
