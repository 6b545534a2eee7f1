// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"strings"

	"github.com/container-storage-interface/spec/lib/go/csi"
	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

const (
	provisionerAnnotation = "volume.kubernetes.io/storage-provisioner"
	provisionedAnnotation = "pv.kubernetes.io/provisioned-by"
	// parameterPrefix starts the StorageClass parameters that are meant for the provisioner and not for the driver.
	parameterPrefix = "csi.storage.k8s.io/"
)

func runProvisioner(ctx context.Context, flags *flag.FlagSet, args []string) error {
	fsType := flags.String("default-fstype", "", "the file system type if the StorageClass names none")
	s, err := connect(ctx, flags, args)
	if err != nil {
		return err
	}
	claims, volumes := s.informers.Core().V1().PersistentVolumeClaims().Informer(), s.informers.Core().V1().PersistentVolumes().Informer()
	attachments := s.informers.Storage().V1().VolumeAttachments().Informer()
	return s.run(ctx, func(ctx context.Context) (err error) {
		for _, object := range claims.GetStore().List() {
			claim := object.(*v1.PersistentVolumeClaim)
			if claim.Annotations[provisionerAnnotation] == s.driver && claim.Spec.VolumeName == "" && claim.DeletionTimestamp == nil {
				err = errors.Join(err, s.provision(ctx, claim, *fsType))
			}
		}
		attached := map[string]bool{}
		for _, object := range attachments.GetStore().List() {
			attached[ptr.Deref(object.(*storagev1.VolumeAttachment).Spec.Source.PersistentVolumeName, "")] = true
		}
		for _, object := range volumes.GetStore().List() {
			pv := object.(*v1.PersistentVolume)
			if pv.Annotations[provisionedAnnotation] == s.driver && pv.Status.Phase == v1.VolumeReleased && pv.DeletionTimestamp == nil &&
				pv.Spec.PersistentVolumeReclaimPolicy == v1.PersistentVolumeReclaimDelete && (!s.attaches || !attached[pv.Name]) {
				err = errors.Join(err, s.reclaim(ctx, pv))
			}
		}
		return err
	}, claims, volumes, attachments)
}

// provision creates the volume and the PersistentVolume of a claim. It is idempotent.
func (s *sidecar) provision(ctx context.Context, claim *v1.PersistentVolumeClaim, fsType string) error {
	class, err := s.client.StorageV1().StorageClasses().Get(ctx, ptr.Deref(claim.Spec.StorageClassName, ""), metav1.GetOptions{})
	if err != nil {
		return err
	}
	pv := newPersistentVolume(claim, class, fsType)
	parameters := maps.Clone(class.Parameters)
	maps.DeleteFunc(parameters, func(key, _ string) bool { return strings.HasPrefix(key, parameterPrefix) })
	created, err := s.controller.CreateVolume(ctx, &csi.CreateVolumeRequest{
		Name: pv.Name, Parameters: parameters, VolumeCapabilities: []*csi.VolumeCapability{capability(&pv.Spec)},
		CapacityRange: &csi.CapacityRange{RequiredBytes: pv.Spec.Capacity.Storage().Value()},
	})
	if err != nil {
		return fmt.Errorf("creating volume %s: %w", pv.Name, err)
	}
	describe(pv, created.GetVolume())
	if _, err := s.client.CoreV1().PersistentVolumes().Create(ctx, pv, metav1.CreateOptions{}); !apierrors.IsAlreadyExists(err) {
		return err
	}
	return nil
}

// newPersistentVolume returns the fields of a claim's PersistentVolume that do not depend on the driver's response.
func newPersistentVolume(claim *v1.PersistentVolumeClaim, class *storagev1.StorageClass, fsType string) *v1.PersistentVolume {
	secret := func(call string) *v1.SecretReference {
		prefix := parameterPrefix + call + "-secret-"
		if class.Parameters[prefix+"name"] == "" {
			return nil
		}
		return &v1.SecretReference{Name: class.Parameters[prefix+"name"], Namespace: class.Parameters[prefix+"namespace"]}
	}
	source := &v1.CSIPersistentVolumeSource{
		Driver: class.Provisioner, NodeStageSecretRef: secret("node-stage"), NodePublishSecretRef: secret("node-publish"),
		NodeExpandSecretRef: secret("node-expand"), ControllerExpandSecretRef: secret("controller-expand"),
	}
	if !isBlock(claim.Spec.VolumeMode) {
		source.FSType = cmp.Or(class.Parameters[parameterPrefix+"fstype"], fsType)
	}
	return &v1.PersistentVolume{
		Name:        "pvc-" + string(claim.UID),
		Annotations: map[string]string{provisionedAnnotation: class.Provisioner},
		Spec: v1.PersistentVolumeSpec{
			ClaimRef: &v1.ObjectReference{
				APIVersion: "v1",
				Kind:       "PersistentVolumeClaim",
				Namespace:  claim.Namespace,
				Name:       claim.Name,
				UID:        claim.UID,
			},
			Capacity:    v1.ResourceList{v1.ResourceStorage: *claim.Spec.Resources.Requests.Storage()},
			AccessModes: claim.Spec.AccessModes, VolumeMode: claim.Spec.VolumeMode,
			StorageClassName: class.Name, MountOptions: class.MountOptions,
			PersistentVolumeReclaimPolicy: ptr.Deref(class.ReclaimPolicy, v1.PersistentVolumeReclaimDelete),
			PersistentVolumeSource:        v1.PersistentVolumeSource{CSI: source},
		},
	}
}

// describe copies the driver's description of a volume to its PersistentVolume.
func describe(pv *v1.PersistentVolume, volume *csi.Volume) {
	pv.Spec.CSI.VolumeHandle, pv.Spec.CSI.VolumeAttributes = volume.GetVolumeId(), volume.GetVolumeContext()
	if size := volume.GetCapacityBytes(); size > 0 {
		pv.Spec.Capacity[v1.ResourceStorage] = *resource.NewQuantity(size, resource.BinarySI)
	}
	var terms []v1.NodeSelectorTerm
	for _, topology := range volume.GetAccessibleTopology() {
		var term v1.NodeSelectorTerm
		for key, value := range topology.GetSegments() {
			term.MatchExpressions = append(term.MatchExpressions, v1.NodeSelectorRequirement{
				Key:      key,
				Operator: v1.NodeSelectorOpIn,
				Values:   []string{value},
			})
		}
		terms = append(terms, term)
	}
	if len(terms) > 0 {
		pv.Spec.NodeAffinity = &v1.VolumeNodeAffinity{Required: &v1.NodeSelector{NodeSelectorTerms: terms}}
	}
}

func (s *sidecar) reclaim(ctx context.Context, pv *v1.PersistentVolume) error {
	if _, err := s.controller.DeleteVolume(ctx, &csi.DeleteVolumeRequest{VolumeId: pv.Spec.CSI.VolumeHandle}); err != nil {
		return fmt.Errorf("deleting volume %s: %w", pv.Name, err)
	}
	if err := s.client.CoreV1().PersistentVolumes().Delete(ctx, pv.Name, metav1.DeleteOptions{}); !apierrors.IsNotFound(err) {
		return err
	}
	return nil
}
