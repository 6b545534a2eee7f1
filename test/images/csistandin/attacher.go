// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/status"
	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
)

// finalizer keeps a VolumeAttachment until its volume is detached.
const finalizer = "tombolo.dev/attacher-stand-in"

func runAttacher(ctx context.Context, flags *flag.FlagSet, args []string) error {
	s, err := connect(ctx, flags, args)
	if err != nil {
		return err
	}
	attachments := s.informers.Storage().V1().VolumeAttachments().Informer()
	return s.run(ctx, func(ctx context.Context) (err error) {
		for _, object := range attachments.GetStore().List() {
			switch a := object.(*storagev1.VolumeAttachment); {
			case a.Spec.Attacher != s.driver:
			case a.DeletionTimestamp != nil:
				err = errors.Join(err, s.detach(ctx, a))
			case a.Status.Attached:
			case s.attaches:
				err = errors.Join(err, s.attach(ctx, a))
			default:
				err = errors.Join(err, s.setStatus(ctx, a, storagev1.VolumeAttachmentStatus{Attached: true}))
			}
		}
		return err
	}, attachments)
}

func (s *sidecar) attach(ctx context.Context, a *storagev1.VolumeAttachment) error {
	pv, node, err := s.resolve(ctx, a)
	if err != nil {
		return err
	}
	if err := s.patch(ctx, a, fmt.Sprintf(`{"metadata":{"finalizers":[%q]}}`, finalizer)); err != nil {
		return err
	}
	response, err := s.controller.ControllerPublishVolume(ctx, &csi.ControllerPublishVolumeRequest{
		VolumeId:         pv.Spec.CSI.VolumeHandle,
		NodeId:           node,
		VolumeCapability: capability(&pv.Spec),
		VolumeContext:    pv.Spec.CSI.VolumeAttributes,
	})
	if err != nil {
		//nolint:gosec // gRPC codes are small
		failure := &storagev1.VolumeError{Time: metav1.Now(), Message: err.Error(), ErrorCode: ptr.To(int32(status.Code(err)))}
		return errors.Join(err, s.setStatus(ctx, a, storagev1.VolumeAttachmentStatus{AttachError: failure}))
	}
	return s.setStatus(ctx, a, storagev1.VolumeAttachmentStatus{Attached: true, AttachmentMetadata: response.GetPublishContext()})
}

func (s *sidecar) detach(ctx context.Context, a *storagev1.VolumeAttachment) error {
	pv, node, err := s.resolve(ctx, a)
	if err != nil {
		return err
	}
	request := &csi.ControllerUnpublishVolumeRequest{VolumeId: pv.Spec.CSI.VolumeHandle, NodeId: node}
	if _, err := s.controller.ControllerUnpublishVolume(ctx, request); err != nil {
		return fmt.Errorf("detaching volume %s: %w", pv.Name, err)
	}
	return s.patch(ctx, a, `{"metadata":{"finalizers":null}}`)
}

// resolve returns an attachment's PersistentVolume, and the driver's ID for its node.
func (s *sidecar) resolve(ctx context.Context, a *storagev1.VolumeAttachment) (*v1.PersistentVolume, string, error) {
	pv, err := s.client.CoreV1().PersistentVolumes().Get(ctx, ptr.Deref(a.Spec.Source.PersistentVolumeName, ""), metav1.GetOptions{})
	if err != nil {
		return nil, "", err
	}
	node, err := s.client.StorageV1().CSINodes().Get(ctx, a.Spec.NodeName, metav1.GetOptions{})
	if err != nil {
		return nil, "", err
	}
	for _, driver := range node.Spec.Drivers {
		if driver.Name == s.driver {
			return pv, driver.NodeID, nil
		}
	}
	return nil, "", fmt.Errorf("CSINode %s does not list driver %s", node.Name, s.driver)
}

func (s *sidecar) patch(ctx context.Context, a *storagev1.VolumeAttachment, patch string) error {
	_, err := s.client.StorageV1().VolumeAttachments().Patch(ctx, a.Name, types.MergePatchType, []byte(patch), metav1.PatchOptions{})
	return err
}

// setStatus replaces the status with a patch, because the attacher's role has no permission to update it.
func (s *sidecar) setStatus(ctx context.Context, a *storagev1.VolumeAttachment, to storagev1.VolumeAttachmentStatus) error {
	value, err := json.Marshal(to)
	if err != nil {
		return err
	}
	patch := fmt.Appendf(nil, `[{"op":"add","path":"/status","value":%s}]`, value)
	_, err = s.client.StorageV1().VolumeAttachments().Patch(ctx, a.Name, types.JSONPatchType, patch, metav1.PatchOptions{}, "status")
	return err
}
