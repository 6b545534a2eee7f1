// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/host/remote/internal/enforce"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

// service exposes a host.Host as HostService and converts its errors to gRPC statuses.
type service struct {
	factsService
	host    host.Host
	guard   enforce.Guard
	targets enforce.Targets
	relays  *sync.WaitGroup
}

var _ hostpb.HostServiceServer = (*service)(nil)

func (s *service) EnsurePod(ctx context.Context, r *hostpb.EnsurePodRequest) (*hostpb.EnsurePodResponse, error) {
	err := s.host.EnsurePod(ctx, podFromWire(r.GetPod()), r.GetContainers())
	return &hostpb.EnsurePodResponse{}, grpcutil.ToStatus(err)
}

func (s *service) EnsureVolume(ctx context.Context, r *hostpb.EnsureVolumeRequest) (*hostpb.EnsureVolumeResponse, error) {
	volume, err := volumeFromWire(r)
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	if volume, err = s.guard.Volume(ctx, r.GetUid(), volume); err != nil {
		return nil, err
	}
	ready, err := s.host.EnsureVolume(ctx, types.UID(r.GetUid()), volume)
	return &hostpb.EnsureVolumeResponse{Path: ready.Path, OtherGroup: ready.OtherGroup}, grpcutil.ToStatus(err)
}

func (s *service) WriteFiles(ctx context.Context, r *hostpb.WriteFilesRequest) (*hostpb.WriteFilesResponse, error) {
	set, err := fileSetFromWire(r)
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	path, err := s.host.WriteFiles(ctx, types.UID(r.GetUid()), set)
	return &hostpb.WriteFilesResponse{Path: path}, grpcutil.ToStatus(err)
}

func (s *service) EnsureSubPath(ctx context.Context, r *hostpb.EnsureSubPathRequest) (*hostpb.EnsureSubPathResponse, error) {
	subPath, err := subPathFromWire(r)
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	if subPath, err = s.guard.SubPath(ctx, r.GetUid(), subPath); err != nil {
		return nil, err
	}
	path, err := s.host.EnsureSubPath(ctx, types.UID(r.GetUid()), subPath)
	return &hostpb.EnsureSubPathResponse{Path: path}, s.guard.SubPathError(r.GetUid(), subPath, err)
}

func (s *service) ReadVolumeFile(ctx context.Context, r *hostpb.ReadVolumeFileRequest) (*hostpb.ReadVolumeFileResponse, error) {
	file, err := volumeFileFromWire(r)
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	data, err := s.host.ReadVolumeFile(ctx, types.UID(r.GetUid()), file)
	return &hostpb.ReadVolumeFileResponse{Data: data}, grpcutil.ToStatus(err)
}

func (s *service) EnsureTerminationLog(ctx context.Context, r *hostpb.EnsureTerminationLogRequest) (*hostpb.EnsureTerminationLogResponse, error) {
	path, err := s.host.EnsureTerminationLog(ctx, types.UID(r.GetUid()), r.GetContainer(), r.GetRestartCount())
	return &hostpb.EnsureTerminationLogResponse{Path: path}, grpcutil.ToStatus(err)
}

func (s *service) EnsurePodCgroup(ctx context.Context, r *hostpb.EnsurePodCgroupRequest) (*hostpb.EnsurePodCgroupResponse, error) {
	parent, err := s.host.EnsurePodCgroup(ctx, cgroupFromWire(r))
	return &hostpb.EnsurePodCgroupResponse{Parent: parent}, grpcutil.ToStatus(err)
}

func (s *service) SetCgroupTiers(ctx context.Context, r *hostpb.SetCgroupTiersRequest) (*hostpb.SetCgroupTiersResponse, error) {
	return &hostpb.SetCgroupTiersResponse{}, grpcutil.ToStatus(s.host.SetCgroupTiers(ctx, r.GetBurstableCpuShares()))
}

func (s *service) EnsureIDRange(ctx context.Context, r *hostpb.EnsureIDRangeRequest) (*hostpb.EnsureIDRangeResponse, error) {
	ids, err := s.host.EnsureIDRange(ctx, types.UID(r.GetUid()))
	return &hostpb.EnsureIDRangeResponse{First: ids.First, Length: ids.Length}, grpcutil.ToStatus(err)
}

func (s *service) EnsureHostsFile(ctx context.Context, r *hostpb.EnsureHostsFileRequest) (*hostpb.EnsureHostsFileResponse, error) {
	path, err := s.host.EnsureHostsFile(ctx, types.UID(r.GetUid()), r.GetContent())
	return &hostpb.EnsureHostsFileResponse{Path: path}, grpcutil.ToStatus(err)
}

func (s *service) RemovePod(ctx context.Context, r *hostpb.RemovePodRequest) (*hostpb.RemovePodResponse, error) {
	err := s.host.RemovePod(ctx, types.UID(r.GetUid()), r.GetRemoveLogs())
	return &hostpb.RemovePodResponse{}, grpcutil.ToStatus(err)
}

func (s *service) ListPods(ctx context.Context, _ *hostpb.ListPodsRequest) (*hostpb.ListPodsResponse, error) {
	uids, err := s.host.ListPods(ctx)
	return &hostpb.ListPodsResponse{Uids: convertStrings[string](uids)}, grpcutil.ToStatus(err)
}

func (s *service) ListImageRecords(ctx context.Context, _ *hostpb.ListImageRecordsRequest) (*hostpb.ListImageRecordsResponse, error) {
	records, err := s.host.ListImageRecords(ctx)
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	out := &hostpb.ListImageRecordsResponse{Records: make([]*hostpb.ImageRecord, 0, len(records))}
	for _, r := range records {
		out.Records = append(out.Records, &hostpb.ImageRecord{Key: r.Key, Content: r.Content})
	}
	return out, nil
}

func (s *service) PutImageRecord(ctx context.Context, r *hostpb.PutImageRecordRequest) (*hostpb.PutImageRecordResponse, error) {
	err := s.host.PutImageRecord(ctx, host.ImageRecord{Key: r.GetRecord().GetKey(), Content: r.GetRecord().GetContent()})
	return &hostpb.PutImageRecordResponse{}, grpcutil.ToStatus(err)
}

func (s *service) ReadTail(ctx context.Context, r *hostpb.ReadTailRequest) (*hostpb.ReadTailResponse, error) {
	data, err := s.host.ReadTail(ctx, r.GetPath(), r.GetLimit())
	return &hostpb.ReadTailResponse{Data: data}, grpcutil.ToStatus(err)
}

func (s *service) RestartCount(ctx context.Context, r *hostpb.RestartCountRequest) (*hostpb.RestartCountResponse, error) {
	count, err := s.host.RestartCount(ctx, podFromWire(r.GetPod()), r.GetContainer())
	return &hostpb.RestartCountResponse{RestartCount: count}, grpcutil.ToStatus(err)
}

func (s *service) RemoveLogs(ctx context.Context, r *hostpb.RemoveLogsRequest) (*hostpb.RemoveLogsResponse, error) {
	err := s.host.RemoveLogs(ctx, r.GetPath())
	return &hostpb.RemoveLogsResponse{}, grpcutil.ToStatus(err)
}

func (s *service) MeasurePod(ctx context.Context, r *hostpb.MeasurePodRequest) (*hostpb.MeasurePodResponse, error) {
	usage, err := s.host.PodUsage(ctx, podFromWire(r.GetPod()), r.GetLayers())
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	out := &hostpb.MeasurePodResponse{
		VolumeBytes: usage.Volumes, Containers: map[string]*hostpb.ContainerUsage{}, OtherBytes: usage.Other,
		Inodes: usage.Inodes, LayerInodes: usage.LayerInodes,
	}
	for name, u := range usage.Containers {
		out.Containers[name] = &hostpb.ContainerUsage{LogBytes: u.Logs, LayerBytes: u.Layer, LayerElsewhere: u.Elsewhere}
	}
	return out, nil
}
