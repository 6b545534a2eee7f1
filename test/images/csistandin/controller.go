// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"os"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func (d *driver) ControllerGetCapabilities(context.Context, *csi.ControllerGetCapabilitiesRequest) (*csi.ControllerGetCapabilitiesResponse, error) {
	calls := []csi.ControllerServiceCapability_RPC_Type{
		csi.ControllerServiceCapability_RPC_CREATE_DELETE_VOLUME, csi.ControllerServiceCapability_RPC_EXPAND_VOLUME,
		csi.ControllerServiceCapability_RPC_SINGLE_NODE_MULTI_WRITER,
	}
	if d.attach {
		calls = append(calls, csi.ControllerServiceCapability_RPC_PUBLISH_UNPUBLISH_VOLUME)
	}
	response := &csi.ControllerGetCapabilitiesResponse{}
	for _, call := range calls {
		response.Capabilities = append(response.Capabilities, &csi.ControllerServiceCapability{
			Type: &csi.ControllerServiceCapability_Rpc{Rpc: &csi.ControllerServiceCapability_RPC{Type: call}},
		})
	}
	return response, nil
}

// CreateVolume uses the name as the volume's ID.
func (d *driver) CreateVolume(_ context.Context, r *csi.CreateVolumeRequest) (*csi.CreateVolumeResponse, error) {
	if r.GetName() == "" || len(r.GetVolumeCapabilities()) == 0 {
		return nil, status.Error(codes.InvalidArgument, "name and volume_capabilities must be set")
	}
	v := &volume{Block: r.GetVolumeCapabilities()[0].GetBlock() != nil, Size: r.GetCapacityRange().GetRequiredBytes()}
	if err := d.create(r.GetName(), v); err != nil {
		return nil, err
	}
	created := &csi.Volume{VolumeId: r.GetName(), CapacityBytes: d.volumes[r.GetName()].Size, VolumeContext: r.GetParameters()}
	if d.topology {
		created.AccessibleTopology = []*csi.Topology{d.segments()}
	}
	return &csi.CreateVolumeResponse{Volume: created}, nil
}

// create does nothing if the volume exists.
func (d *driver) create(id string, v *volume) (err error) {
	if d.volumes[id] != nil {
		return nil
	}
	if !v.Block {
		err = os.MkdirAll(d.path(id), 0o755)
	} else if err = os.WriteFile(d.path(id), nil, 0o600); err == nil {
		err = os.Truncate(d.path(id), v.Size)
	}
	if err == nil {
		d.volumes[id] = v
	}
	return err
}

func (d *driver) remove(id string) error {
	if err := os.RemoveAll(d.path(id)); err != nil {
		return err
	}
	delete(d.volumes, id)
	return nil
}

func (d *driver) DeleteVolume(_ context.Context, r *csi.DeleteVolumeRequest) (*csi.DeleteVolumeResponse, error) {
	v := d.volumes[r.GetVolumeId()]
	if v == nil {
		return &csi.DeleteVolumeResponse{}, nil
	}
	if v.Attached || v.Staged != "" {
		return nil, status.Error(codes.FailedPrecondition, "the volume is still attached or staged")
	}
	return &csi.DeleteVolumeResponse{}, d.remove(r.GetVolumeId())
}

func (d *driver) ControllerPublishVolume(_ context.Context, r *csi.ControllerPublishVolumeRequest) (*csi.ControllerPublishVolumeResponse, error) {
	v, err := d.volume(r.GetVolumeId())
	if err != nil {
		return nil, err
	}
	if r.GetNodeId() != d.node {
		return nil, status.Errorf(codes.NotFound, "node %q does not exist", r.GetNodeId())
	}
	v.Attached = true
	return &csi.ControllerPublishVolumeResponse{}, nil
}

func (d *driver) ControllerUnpublishVolume(_ context.Context, r *csi.ControllerUnpublishVolumeRequest) (*csi.ControllerUnpublishVolumeResponse, error) {
	if v := d.volumes[r.GetVolumeId()]; v != nil {
		if d.checkDetach && v.Staged != "" {
			return nil, status.Error(codes.FailedPrecondition, "the volume is still staged")
		}
		v.Attached = false
	}
	return &csi.ControllerUnpublishVolumeResponse{}, nil
}

func (d *driver) ControllerExpandVolume(_ context.Context, r *csi.ControllerExpandVolumeRequest) (*csi.ControllerExpandVolumeResponse, error) {
	v, err := d.volume(r.GetVolumeId())
	if err != nil {
		return nil, err
	}
	size := max(v.Size, r.GetCapacityRange().GetRequiredBytes())
	if v.Block {
		if err := os.Truncate(d.path(r.GetVolumeId()), size); err != nil {
			return nil, err
		}
	}
	v.Size = size
	return &csi.ControllerExpandVolumeResponse{CapacityBytes: size, NodeExpansionRequired: d.nodeExpansion}, nil
}
