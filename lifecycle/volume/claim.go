// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/storage/ephemeral"
	storagehelper "k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/util/podvolume"
)

// setUpClaim sets up a PVC-backed volume. A problem with the PVC or its binding is an *unprocessedError with the kubelet's text.
func (s *setUp) setUpClaim(ctx context.Context, v *v1.Volume) (location, error) {
	pv := s.locations[v.Name].bound // reuse the pod's PV, so that setup works while the API server is unreachable
	if pv == nil {
		var err error
		if pv, err = s.bound(ctx, v); err != nil {
			if ctx.Err() != nil {
				return location{}, ctx.Err()
			}
			return location{}, &unprocessedError{err.Error()}
		}
	}
	block := ptr.Deref(pv.Spec.VolumeMode, v1.PersistentVolumeFilesystem) == v1.PersistentVolumeBlock
	labels := s.opts.NodeLabels()
	if labels == nil {
		return location{}, fmt.Errorf("node labels are not known yet: %w", errdefs.ErrUnavailable)
	}
	// The scheduler checks node affinity too, but a pod that sets spec.nodeName bypasses it.
	if err := storagehelper.CheckNodeAffinity(pv, labels); err != nil {
		return location{}, &operationError{operation: operationFor(block, "NodeAffinity check"), volume: pv.Name, block: block, err: err}
	}
	if pv.Spec.HostPath != nil && !block && len(mountOptions(pv)) > 0 {
		return location{}, &operationError{operation: operationFor(block, "MountOptionSupport check"), volume: pv.Name, block: block,
			err: errors.New("mount options are not supported for this volume type")}
	}
	readOnly := v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ReadOnly
	if pv.Spec.HostPath != nil || pv.Spec.Local != nil {
		path, err := s.setUpLocal(ctx, s.pod, v.Name, pv, readOnly)
		if err != nil {
			return location{}, &operationError{operation: operationFor(block, "SetUp"), volume: pv.Name, block: block, err: err}
		}
		// As in the kubelet, only writable local filesystem volumes are relabeled. A hostPath keeps its SELinux label.
		label := pv.Spec.Local != nil && !readOnly && !block
		return location{path: path, readOnly: readOnly, block: block, label: label, bound: pv}, nil
	}
	if pv.Spec.NFS != nil && !block {
		return s.setUpNFSClaim(ctx, v, pv, readOnly)
	}
	if pv.Spec.CSI != nil && s.opts.CSI != nil {
		published, err := s.publish(ctx, v, pv)
		return location{path: published.Path, readOnly: readOnly, block: block, label: published.Relabel, bound: pv}, err
	}
	return location{}, &operationError{operation: operationFor(block, "SetUp"), volume: pv.Name, block: block, err: fmt.Errorf(
		"PersistentVolumes of type %s are not supported by this node; mount the filesystem on the host and use a local or hostPath volume",
		sourceName(pv))}
}

// operationFor returns the operation name that the kubelet uses in volume events.
func operationFor(block bool, what string) string {
	if block {
		return "MapVolume." + what
	}
	return "MountVolume." + what
}

// bound returns the PV that the volume's PVC is bound to, after validating the binding and the volume mode.
func (s *setUp) bound(ctx context.Context, v *v1.Volume) (*v1.PersistentVolume, error) {
	name := podvolume.ClaimName(s.pod, v)
	claim, err := s.opts.Objects.Claim(ctx, s.pod, name)
	if err == nil {
		err = usable(claim, s.pod)
	} else {
		err = fmt.Errorf("failed to fetch PVC from API server: %w", err)
	}
	if err != nil {
		return nil, fmt.Errorf("error processing PVC %s/%s: %w", s.pod.Namespace, name, err)
	}
	if v.Ephemeral != nil {
		if err := ephemeral.VolumeIsForPod(s.pod, claim); err != nil {
			return nil, err
		}
	}
	pv, err := s.opts.Objects.PersistentVolume(ctx, claim.Spec.VolumeName)
	if err != nil {
		err = fmt.Errorf("failed to fetch PV %s from API server: %w", claim.Spec.VolumeName, err)
	} else {
		err = boundTo(pv, claim)
	}
	if err != nil {
		return nil, fmt.Errorf("error processing PVC %s/%s: %w", s.pod.Namespace, name, err)
	}
	return pv, checkMode(s.pod, v.Name, pv)
}

// usable checks that the pod may use the PVC. A PVC that is being deleted remains usable only for pods that have already started.
func usable(claim *v1.PersistentVolumeClaim, pod *v1.Pod) error {
	switch {
	case claim.DeletionTimestamp != nil && !hasStarted(pod):
		return errors.New("PVC is being deleted")
	case claim.Status.Phase != v1.ClaimBound:
		return errors.New("PVC is not bound")
	case claim.Spec.VolumeName == "":
		return errors.New("PVC has empty pvc.Spec.VolumeName")
	default:
		return nil
	}
}

// hasStarted reports whether the pod's API status shows that any container has ever started.
func hasStarted(pod *v1.Pod) bool {
	started := func(s v1.ContainerStatus) bool {
		return s.State.Running != nil || s.State.Terminated != nil || s.LastTerminationState.Terminated != nil
	}
	return slices.ContainsFunc(pod.Status.InitContainerStatuses, started) || slices.ContainsFunc(pod.Status.ContainerStatuses, started)
}

// boundTo checks that the PV's claimRef points back to claim.
func boundTo(pv *v1.PersistentVolume, claim *v1.PersistentVolumeClaim) error {
	switch ref := pv.Spec.ClaimRef; {
	case ref == nil:
		return fmt.Errorf("found PV object %s but it has a nil pv.Spec.ClaimRef indicating it is not yet bound to the claim", pv.Name)
	case ref.UID != claim.UID:
		return fmt.Errorf("found PV object %s but its pv.Spec.ClaimRef.UID %s does not point to claim.UID %s", pv.Name, ref.UID, claim.UID)
	default:
		return nil
	}
}

// checkMode checks that the PV's volumeMode matches its use in volumeMounts or volumeDevices.
func checkMode(pod *v1.Pod, name string, pv *v1.PersistentVolume) error {
	mode := ptr.Deref(pv.Spec.VolumeMode, v1.PersistentVolumeFilesystem)
	mounted, mapped := usesOf(pod, name)
	switch {
	case mounted && mode != v1.PersistentVolumeFilesystem:
		return fmt.Errorf("volume %s has volumeMode %s, but is specified in volumeMounts", name, mode)
	case mapped && mode != v1.PersistentVolumeBlock:
		return fmt.Errorf("volume %s has volumeMode %s, but is specified in volumeDevices", name, mode)
	default:
		return nil
	}
}
