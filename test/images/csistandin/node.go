// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"os"
	"slices"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func (d *driver) NodeGetInfo(context.Context, *csi.NodeGetInfoRequest) (*csi.NodeGetInfoResponse, error) {
	return &csi.NodeGetInfoResponse{NodeId: d.node, MaxVolumesPerNode: d.limit, AccessibleTopology: d.segments()}, nil
}

func (*driver) NodeGetCapabilities(context.Context, *csi.NodeGetCapabilitiesRequest) (*csi.NodeGetCapabilitiesResponse, error) {
	response := &csi.NodeGetCapabilitiesResponse{}
	for _, call := range []csi.NodeServiceCapability_RPC_Type{
		csi.NodeServiceCapability_RPC_STAGE_UNSTAGE_VOLUME, csi.NodeServiceCapability_RPC_EXPAND_VOLUME,
		csi.NodeServiceCapability_RPC_GET_VOLUME_STATS, csi.NodeServiceCapability_RPC_SINGLE_NODE_MULTI_WRITER,
	} {
		response.Capabilities = append(response.Capabilities, &csi.NodeServiceCapability{
			Type: &csi.NodeServiceCapability_Rpc{Rpc: &csi.NodeServiceCapability_RPC{Type: call}},
		})
	}
	return response, nil
}

// NodeStageVolume mounts nothing. It only records the path.
func (d *driver) NodeStageVolume(_ context.Context, r *csi.NodeStageVolumeRequest) (*csi.NodeStageVolumeResponse, error) {
	v, err := d.volume(r.GetVolumeId())
	switch {
	case err != nil:
		return nil, err
	case r.GetStagingTargetPath() == "" || r.GetVolumeCapability() == nil:
		return nil, status.Error(codes.InvalidArgument, "staging_target_path and volume_capability must be set")
	case d.attach && !v.Attached:
		return nil, status.Error(codes.FailedPrecondition, "the volume is not attached")
	case v.Staged != "" && v.Staged != r.GetStagingTargetPath():
		return nil, status.Errorf(codes.FailedPrecondition, "the volume is already staged at %s", v.Staged)
	}
	v.Staged = r.GetStagingTargetPath()
	return &csi.NodeStageVolumeResponse{}, nil
}

func (d *driver) NodeUnstageVolume(_ context.Context, r *csi.NodeUnstageVolumeRequest) (*csi.NodeUnstageVolumeResponse, error) {
	v, err := d.volume(r.GetVolumeId())
	switch {
	case err != nil:
		return nil, err
	case v.Staged != r.GetStagingTargetPath():
		return &csi.NodeUnstageVolumeResponse{}, nil
	case len(v.Published) > 0:
		return nil, status.Errorf(codes.FailedPrecondition, "the volume is still published at %v", v.Published)
	case v.loop != nil:
		err = v.loop.Close()
	}
	v.Staged, v.loop = "", nil
	return &csi.NodeUnstageVolumeResponse{}, err
}

func (d *driver) NodePublishVolume(_ context.Context, r *csi.NodePublishVolumeRequest) (*csi.NodePublishVolumeResponse, error) {
	id, target := r.GetVolumeId(), r.GetTargetPath()
	if id == "" || target == "" || r.GetVolumeCapability() == nil {
		return nil, status.Error(codes.InvalidArgument, "volume_id, target_path and volume_capability must be set")
	}
	if r.GetVolumeContext()["csi.storage.k8s.io/ephemeral"] == "true" {
		if err := d.create(id, &volume{Ephemeral: true}); err != nil {
			return nil, err
		}
	}
	v, err := d.volume(id)
	switch {
	case err != nil:
		return nil, err
	case v.Block != (r.GetVolumeCapability().GetBlock() != nil):
		return nil, status.Error(codes.InvalidArgument, "volume_capability has the wrong access type for this volume")
	case !v.Ephemeral && (v.Staged == "" || v.Staged != r.GetStagingTargetPath()):
		return nil, status.Errorf(codes.FailedPrecondition, "the volume is not staged at %q", r.GetStagingTargetPath())
	}
	if err := v.mount(d.path(id), target, r.GetReadonly()); err != nil {
		return nil, err
	}
	if !slices.Contains(v.Published, target) {
		v.Published = append(v.Published, target)
	}
	return &csi.NodePublishVolumeResponse{}, nil
}

func (d *driver) NodeUnpublishVolume(_ context.Context, r *csi.NodeUnpublishVolumeRequest) (*csi.NodeUnpublishVolumeResponse, error) {
	v, target := d.volumes[r.GetVolumeId()], r.GetTargetPath()
	if v == nil || !slices.Contains(v.Published, target) {
		return &csi.NodeUnpublishVolumeResponse{}, nil
	}
	if err := unix.Unmount(target, 0); err != nil && !errors.Is(err, unix.EINVAL) && !errors.Is(err, unix.ENOENT) {
		return nil, &os.PathError{Op: "unmount", Path: target, Err: err}
	}
	// The mock manifests have no mount propagation, so their pods write into the directory below the mount.
	if err := os.RemoveAll(target); err != nil {
		return nil, err
	}
	v.Published = slices.DeleteFunc(v.Published, func(path string) bool { return path == target })
	if v.Ephemeral {
		return &csi.NodeUnpublishVolumeResponse{}, d.remove(r.GetVolumeId())
	}
	return &csi.NodeUnpublishVolumeResponse{}, nil
}

// volumeAt returns a volume that is staged or published at path.
func (d *driver) volumeAt(id, path string) (*volume, error) {
	v, err := d.volume(id)
	if err == nil && (path == "" || (path != v.Staged && !slices.Contains(v.Published, path))) {
		return nil, status.Errorf(codes.NotFound, "the volume is neither staged nor published at %q", path)
	}
	return v, err
}

func (d *driver) NodeExpandVolume(_ context.Context, r *csi.NodeExpandVolumeRequest) (*csi.NodeExpandVolumeResponse, error) {
	v, err := d.volumeAt(r.GetVolumeId(), r.GetVolumePath())
	if err != nil {
		return nil, err
	}
	if v.loop != nil {
		err = unix.IoctlSetInt(int(v.loop.Fd()), unix.LOOP_SET_CAPACITY, 0)
	}
	return &csi.NodeExpandVolumeResponse{CapacityBytes: v.Size}, err
}

// NodeGetVolumeStats reports the file system of the state directory for a volume that is a directory.
func (d *driver) NodeGetVolumeStats(_ context.Context, r *csi.NodeGetVolumeStatsRequest) (*csi.NodeGetVolumeStatsResponse, error) {
	v, err := d.volumeAt(r.GetVolumeId(), r.GetVolumePath())
	if err != nil {
		return nil, err
	}
	if v.Block {
		return &csi.NodeGetVolumeStatsResponse{Usage: []*csi.VolumeUsage{{Unit: csi.VolumeUsage_BYTES, Total: v.Size}}}, nil
	}
	var s unix.Statfs_t
	if err := unix.Statfs(d.path(r.GetVolumeId()), &s); err != nil {
		return nil, err
	}
	usage := func(unit csi.VolumeUsage_Unit, size int64, total, free uint64) *csi.VolumeUsage {
		//nolint:gosec // no file system has 2^63 blocks
		return &csi.VolumeUsage{Unit: unit, Total: size * int64(total), Available: size * int64(free), Used: size * int64(total-free)}
	}
	return &csi.NodeGetVolumeStatsResponse{Usage: []*csi.VolumeUsage{
		usage(csi.VolumeUsage_BYTES, s.Bsize, s.Blocks, s.Bfree), usage(csi.VolumeUsage_INODES, 1, s.Files, s.Ffree),
	}}, nil
}
