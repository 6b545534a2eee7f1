// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// The conformance tests notice a node that calls out of order only if the driver rejects the call.
func TestDriverRejectsCallsOutOfOrder(t *testing.T) {
	ctx, d := t.Context(), &driver{node: "node", dir: t.TempDir(), attach: true, checkDetach: true, volumes: map[string]*volume{}}
	mount := &csi.VolumeCapability{AccessType: &csi.VolumeCapability_Mount{}}
	expect := func(step string, want codes.Code, err error) {
		t.Helper()
		if status.Code(err) != want {
			t.Fatalf("%s: error %v, want %s", step, err, want)
		}
	}
	stage := &csi.NodeStageVolumeRequest{VolumeId: "v", StagingTargetPath: "/staging", VolumeCapability: mount}
	_, err := d.NodeStageVolume(ctx, stage)
	expect("stage before create", codes.NotFound, err)
	_, err = d.CreateVolume(ctx, &csi.CreateVolumeRequest{Name: "v", VolumeCapabilities: []*csi.VolumeCapability{mount}})
	expect("create", codes.OK, err)
	_, err = d.NodeStageVolume(ctx, stage)
	expect("stage before attach", codes.FailedPrecondition, err)
	_, err = d.ControllerPublishVolume(ctx, &csi.ControllerPublishVolumeRequest{VolumeId: "v", NodeId: "node"})
	expect("attach", codes.OK, err)
	_, err = d.NodePublishVolume(ctx, &csi.NodePublishVolumeRequest{VolumeId: "v", StagingTargetPath: "/staging", TargetPath: "/target", VolumeCapability: mount})
	expect("publish before stage", codes.FailedPrecondition, err)
	_, err = d.NodeStageVolume(ctx, stage)
	expect("stage", codes.OK, err)
	_, err = d.ControllerUnpublishVolume(ctx, &csi.ControllerUnpublishVolumeRequest{VolumeId: "v"})
	expect("detach before unstage", codes.FailedPrecondition, err)
	_, err = d.DeleteVolume(ctx, &csi.DeleteVolumeRequest{VolumeId: "v"})
	expect("delete before unstage", codes.FailedPrecondition, err)
	d.volumes["v"].Published = []string{"/target"} // a real publish needs root
	_, err = d.NodeUnstageVolume(ctx, &csi.NodeUnstageVolumeRequest{VolumeId: "v", StagingTargetPath: "/staging"})
	expect("unstage before unpublish", codes.FailedPrecondition, err)
}
