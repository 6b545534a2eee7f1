// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/gpu"
	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
)

func factsToWire(f *host.Facts) *hostpb.FactsResponse {
	out := &hostpb.FactsResponse{
		MachineId:            f.MachineID,
		SystemUuid:           f.SystemUUID,
		BootId:               f.BootID,
		Hostname:             f.Hostname,
		SerialNumber:         f.SerialNumber,
		Os:                   f.OS,
		Architecture:         f.Architecture,
		KernelVersion:        f.KernelVersion,
		OsImage:              f.OSImage,
		Cpus:                 int32(f.CPUs),   //nolint:gosec // a CPU count fits in int32
		CpuIds:               int32(f.CPUIDs), //nolint:gosec // a CPU ID fits in int32
		CpuTime:              durationpb.New(f.CPUTime),
		BootedAt:             timeToWire(f.BootedAt),
		MemoryBytes:          f.MemoryBytes,
		MemoryAvailableBytes: f.MemoryAvailable,
		SwapBytes:            f.SwapBytes,
		PidMax:               f.PIDMax,
		PidsRunning:          f.PIDsRunning,
		Clock:                timeToWire(f.Clock),
		CgroupVersion:        int32(f.CgroupVersion), //nolint:gosec // the version is 1 or 2
		CgroupDriver:         f.CgroupDriver,
		Addresses:            f.Addresses,
		Ipv6Loopback:         new(f.IPv6Loopback),
		ResolvConf:           f.ResolvConf,
		Hosts:                f.Hosts,
		RootDir:              f.RootDir,
		PodLogsDir:           f.PodLogsDir,
		Version:              f.Version,
		AppArmor:             f.AppArmor,
		Gpu:                  string(f.GPU),
		SwapControl:          f.SwapControl,
		Controllers:          f.Controllers,
	}
	for _, kill := range f.OOMKills {
		out.OomKills = append(out.OomKills, &hostpb.OOMKill{Sequence: kill.Sequence, Pid: kill.PID, Process: kill.Process})
	}
	for _, pages := range f.HugePages {
		out.HugePages = append(out.HugePages, &hostpb.HugePages{PageBytes: pages.PageBytes, Count: pages.Count})
	}
	for _, fs := range f.Filesystems {
		out.Filesystems = append(out.Filesystems, &hostpb.Filesystem{
			Purpose:         fs.Purpose,
			Path:            fs.Path,
			CapacityBytes:   fs.CapacityBytes,
			AvailableBytes:  fs.AvailableBytes,
			Inodes:          fs.Inodes,
			InodesAvailable: fs.InodesAvailable,
		})
	}
	return out
}

func lineToWire(l *liveness.Line) *hostpb.Line {
	if l == nil {
		return nil
	}
	return &hostpb.Line{
		RoundTrip:       durationpb.New(l.RoundTrip),
		RecentMinimum:   durationpb.New(l.RecentMinimum),
		Minimum:         durationpb.New(l.Minimum),
		Retransmissions: l.Retransmissions,
		LossPercent:     l.LossPercent,
	}
}

func lineFromWire(l *hostpb.Line) *liveness.Line {
	if l == nil {
		return nil
	}
	return &liveness.Line{
		RoundTrip:       l.GetRoundTrip().AsDuration(),
		RecentMinimum:   l.GetRecentMinimum().AsDuration(),
		Minimum:         l.GetMinimum().AsDuration(),
		Retransmissions: l.GetRetransmissions(),
		LossPercent:     l.GetLossPercent(),
	}
}

func factsFromWire(f *hostpb.FactsResponse) *host.Facts {
	out := &host.Facts{
		MachineID:       f.GetMachineId(),
		SystemUUID:      f.GetSystemUuid(),
		BootID:          f.GetBootId(),
		Hostname:        f.GetHostname(),
		SerialNumber:    f.GetSerialNumber(),
		OS:              f.GetOs(),
		Architecture:    f.GetArchitecture(),
		KernelVersion:   f.GetKernelVersion(),
		OSImage:         f.GetOsImage(),
		CPUs:            int(f.GetCpus()),
		CPUIDs:          int(f.GetCpuIds()),
		CPUTime:         f.GetCpuTime().AsDuration(),
		BootedAt:        timeFromWire(f.GetBootedAt()),
		MemoryBytes:     f.GetMemoryBytes(),
		MemoryAvailable: f.GetMemoryAvailableBytes(),
		SwapBytes:       f.GetSwapBytes(),
		PIDMax:          f.GetPidMax(),
		PIDsRunning:     f.GetPidsRunning(),
		Clock:           timeFromWire(f.GetClock()),
		CgroupVersion:   int(f.GetCgroupVersion()),
		CgroupDriver:    f.GetCgroupDriver(),
		Addresses:       f.GetAddresses(),
		IPv6Loopback:    f.GetIpv6Loopback(),
		ResolvConf:      f.GetResolvConf(),
		Hosts:           f.GetHosts(),
		RootDir:         f.GetRootDir(),
		PodLogsDir:      f.GetPodLogsDir(),
		AppArmor:        f.GetAppArmor(),
		GPU:             gpu.Parse(f.GetGpu()),
		SwapControl:     f.GetSwapControl(),
		Controllers:     f.GetControllers(),
		Version:         f.GetVersion(),
		Line:            lineFromWire(f.GetLine()),
	}
	for _, kill := range f.GetOomKills() {
		out.OOMKills = append(out.OOMKills, host.OOMKill{Sequence: kill.GetSequence(), PID: kill.GetPid(), Process: kill.GetProcess()})
	}
	for _, pages := range f.GetHugePages() {
		out.HugePages = append(out.HugePages, host.HugePages{PageBytes: pages.GetPageBytes(), Count: pages.GetCount()})
	}
	for _, fs := range f.GetFilesystems() {
		out.Filesystems = append(out.Filesystems, host.Filesystem{
			Purpose:         fs.GetPurpose(),
			Path:            fs.GetPath(),
			CapacityBytes:   fs.GetCapacityBytes(),
			AvailableBytes:  fs.GetAvailableBytes(),
			Inodes:          fs.GetInodes(),
			InodesAvailable: fs.GetInodesAvailable(),
		})
	}
	return out
}

func podToWire(p host.Pod) *hostpb.Pod {
	return &hostpb.Pod{Uid: string(p.UID), Namespace: p.Namespace, Name: p.Name}
}

func podFromWire(p *hostpb.Pod) host.Pod {
	return host.Pod{UID: types.UID(p.GetUid()), Namespace: p.GetNamespace(), Name: p.GetName()}
}

func cgroupToWire(pod host.PodCgroup) *hostpb.EnsurePodCgroupRequest {
	out := &hostpb.EnsurePodCgroupRequest{
		Uid: string(pod.UID), QosClass: string(pod.Class), CpuShares: pod.Resources.CPUShares, CpuQuota: pod.Resources.CPUQuota,
		MemoryBytes: pod.Resources.MemoryBytes, Pids: pod.Resources.PIDs,
	}
	for _, limit := range pod.Resources.HugePages {
		out.HugePages = append(out.HugePages, &hostpb.HugePageLimit{PageBytes: limit.PageBytes, Bytes: limit.Bytes})
	}
	return out
}

func cgroupFromWire(r *hostpb.EnsurePodCgroupRequest) host.PodCgroup {
	out := host.PodCgroup{
		UID: types.UID(r.GetUid()), Class: v1.PodQOSClass(r.GetQosClass()),
		Resources: host.CgroupResources{
			CPUShares: r.GetCpuShares(), CPUQuota: r.GetCpuQuota(), MemoryBytes: r.GetMemoryBytes(), PIDs: r.GetPids(),
		},
	}
	for _, limit := range r.GetHugePages() {
		out.Resources.HugePages = append(out.Resources.HugePages, host.HugePageLimit{
			PageBytes: limit.GetPageBytes(),
			Bytes:     limit.GetBytes(),
		})
	}
	return out
}

// convertStrings converts between string slices such as []types.UID and []string. An empty slice becomes nil.
func convertStrings[To, From ~string](in []From) []To {
	var out []To
	for _, s := range in {
		out = append(out, To(s))
	}
	return out
}

// timeToWire omits the zero time.
func timeToWire(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}
	return timestamppb.New(t)
}

func timeFromWire(t *timestamppb.Timestamp) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.AsTime()
}

func volumeToWire(uid types.UID, v host.Volume) *hostpb.EnsureVolumeRequest {
	out := &hostpb.EnsureVolumeRequest{Uid: string(uid), Name: v.Name}
	switch {
	case v.EmptyDir:
		out.Source = &hostpb.EnsureVolumeRequest_EmptyDir{EmptyDir: &hostpb.EmptyDirSource{
			Memory: v.Memory, SizeBytes: v.SizeBytes, HugePageBytes: v.HugePageBytes, Mode: v.Mode, FsGroup: v.FSGroup,
		}}
	case v.Local != nil:
		out.Source = &hostpb.EnsureVolumeRequest_Local{Local: &hostpb.LocalSource{
			Path: v.Local.Path, Block: v.Local.Block, FsGroup: v.Local.FSGroup, OnRootMismatch: v.Local.OnRootMismatch,
			Sole: v.Local.Sole, MountOptions: v.Local.MountOptions, Alias: v.Local.Alias,
		}}
	case v.Written != "":
		out.Source = &hostpb.EnsureVolumeRequest_Written{Written: kindsToWire[v.Written]}
	default:
		out.Source = &hostpb.EnsureVolumeRequest_HostPath{HostPath: &hostpb.HostPathSource{Path: v.HostPath, Type: v.HostPathType}}
	}
	return out
}

func volumeFromWire(r *hostpb.EnsureVolumeRequest) (host.Volume, error) {
	out := host.Volume{Name: r.GetName()}
	switch source := r.GetSource().(type) {
	case *hostpb.EnsureVolumeRequest_EmptyDir:
		dir := source.EmptyDir
		out.EmptyDir, out.Memory, out.SizeBytes, out.HugePageBytes = true, dir.GetMemory(), dir.GetSizeBytes(), dir.GetHugePageBytes()
		out.Mode, out.FSGroup = dir.Mode, dir.FsGroup
	case *hostpb.EnsureVolumeRequest_HostPath:
		out.HostPath, out.HostPathType = source.HostPath.GetPath(), source.HostPath.GetType()
	case *hostpb.EnsureVolumeRequest_Local:
		local := source.Local
		out.Local = &host.LocalVolume{
			Path: local.GetPath(), Block: local.GetBlock(), FSGroup: local.FsGroup, OnRootMismatch: local.GetOnRootMismatch(),
			Sole: local.GetSole(), MountOptions: local.GetMountOptions(), Alias: local.GetAlias(),
		}
	case *hostpb.EnsureVolumeRequest_Written:
		kind, err := kindFromWire(source.Written, r.GetName())
		out.Written = kind
		return out, err
	default:
		return out, fmt.Errorf("volume %q has a source that this host does not support; upgrade the host: %w", r.GetName(), errdefs.ErrNotImplemented)
	}
	return out, nil
}

var kindsToWire = map[host.VolumeKind]hostpb.VolumeKind{
	"":                     hostpb.VolumeKind_VOLUME_KIND_UNSPECIFIED,
	host.EmptyDirVolume:    hostpb.VolumeKind_VOLUME_KIND_EMPTY_DIR,
	host.ConfigMapVolume:   hostpb.VolumeKind_VOLUME_KIND_CONFIG_MAP,
	host.SecretVolume:      hostpb.VolumeKind_VOLUME_KIND_SECRET,
	host.DownwardAPIVolume: hostpb.VolumeKind_VOLUME_KIND_DOWNWARD_API,
	host.ProjectedVolume:   hostpb.VolumeKind_VOLUME_KIND_PROJECTED,
}

func kindFromWire(wire hostpb.VolumeKind, volume string) (host.VolumeKind, error) {
	for kind, w := range kindsToWire {
		if w == wire {
			return kind, nil
		}
	}
	return "", fmt.Errorf("volume %q has a kind that this host does not support; upgrade the host: %w", volume, errdefs.ErrNotImplemented)
}

func fileSetToWire(uid types.UID, set host.FileSet) *hostpb.WriteFilesRequest {
	out := &hostpb.WriteFilesRequest{
		Uid: string(uid), Volume: set.Volume, Kind: kindsToWire[set.Kind], SizeBytes: set.SizeBytes,
		Files: make([]*hostpb.VolumeFile, 0, len(set.Files)), FsGroup: set.FSGroup, MountPoints: set.MountPoints,
	}
	for _, f := range set.Files {
		out.Files = append(out.Files, &hostpb.VolumeFile{Path: f.Path, Data: f.Data, Mode: f.Mode, User: f.User})
	}
	return out
}

func fileSetFromWire(r *hostpb.WriteFilesRequest) (host.FileSet, error) {
	kind, err := kindFromWire(r.GetKind(), r.GetVolume())
	out := host.FileSet{
		Volume: r.GetVolume(), Kind: kind, SizeBytes: r.GetSizeBytes(), FSGroup: r.FsGroup, MountPoints: r.GetMountPoints(),
	}
	for _, f := range r.GetFiles() {
		out.Files = append(out.Files, host.File{Path: f.GetPath(), Data: f.GetData(), Mode: f.GetMode(), User: f.User})
	}
	return out, err
}

func subPathToWire(uid types.UID, p host.SubPath) *hostpb.EnsureSubPathRequest {
	return &hostpb.EnsureSubPathRequest{
		Uid: string(uid), Volume: p.Volume, Kind: kindsToWire[p.Kind], HostPath: p.HostPath, Path: p.Path,
		Container: p.Container, Mount: int32(p.Mount), //nolint:gosec // a mount index fits in int32
	}
}

func subPathFromWire(r *hostpb.EnsureSubPathRequest) (host.SubPath, error) {
	kind, err := kindFromWire(r.GetKind(), r.GetVolume())
	return host.SubPath{
		Volume: r.GetVolume(), Kind: kind, HostPath: r.GetHostPath(), Path: r.GetPath(),
		Container: r.GetContainer(), Mount: int(r.GetMount()),
	}, err
}

func volumeFileToWire(uid types.UID, f host.VolumeFile) *hostpb.ReadVolumeFileRequest {
	return &hostpb.ReadVolumeFileRequest{Uid: string(uid), Volume: f.Volume, Kind: kindsToWire[f.Kind], Path: f.Path}
}

func volumeFileFromWire(r *hostpb.ReadVolumeFileRequest) (host.VolumeFile, error) {
	kind, err := kindFromWire(r.GetKind(), r.GetVolume())
	return host.VolumeFile{Volume: r.GetVolume(), Kind: kind, Path: r.GetPath()}, err
}
