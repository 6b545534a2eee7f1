// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// ErrPublished is why a pod's directory cannot be removed before a driver has unpublished its volumes.
var ErrPublished = fmt.Errorf("a CSI volume may still be published: %w", errdefs.ErrFailedPrecondition)

// VolumeManager gives CSI volumes to pods. All methods are idempotent and safe for concurrent use, and the caller retries after an
// error. An Unavailable error means that the host did not respond, and is not shown to the pod's user.
type VolumeManager interface {
	// Publish sets up one volume of a pod whose directory exists. pv is nil for an inline volume. Its error is a *VolumeError.
	Publish(ctx context.Context, pod *v1.Pod, volume *v1.Volume, pv *v1.PersistentVolume) (PublishedVolume, error)
	// Refresh republishes and expands the pod's published volumes in the background. It is called at each sync of each pod, and does
	// not block.
	Refresh(pod *v1.Pod)
	// Release unpublishes the volumes of a pod whose containers have stopped and will not run again. It is called for every pod. The
	// error is FailedPrecondition if the host finds a part of the pod running.
	Release(ctx context.Context, uid types.UID) error
	// Pods returns the pods that hold volumes, so that garbage collection finds those that no longer exist. It does not block.
	Pods() []types.UID
	// Unstaging reports whether a volume that no pod uses has yet to be unstaged. It does not block.
	Unstaging() bool
}

// PublishedVolume is a CSI volume that a pod's containers can use.
type PublishedVolume struct {
	// Path is the directory or the block device on the host.
	Path string
	// Relabel is set if the runtime must apply the container's SELinux label to the files.
	Relabel bool
}

// VolumeError is a failed operation on a CSI volume.
type VolumeError struct {
	// Operation is the kubelet's name for it, such as MountVolume.SetUp.
	Operation string
	// Volume is the name of the PersistentVolume or of the inline volume.
	Volume string
	Block  bool
	Err    error
}

// Error returns the message of the kubelet's event.
func (e *VolumeError) Error() string {
	return fmt.Sprintf("%s failed for volume %q : %v", e.Operation, e.Volume, e.Err)
}

// Reason returns the reason of the kubelet's event.
func (e *VolumeError) Reason() string {
	if e.Block {
		return "FailedMapVolume"
	}
	return "FailedMount"
}

// Unwrap returns the cause.
func (e *VolumeError) Unwrap() error { return e.Err }

// PodVolumes is what the host's CSI calls need from the owner of the pod directories.
type PodVolumes interface {
	// Lock keeps the pod's directory from being removed.
	Lock(uid types.UID) (unlock func())
	// SetGroup applies an fsGroup to a published volume. If ctx is done first, the change continues, and the next call joins it.
	SetGroup(ctx context.Context, uid types.UID, name string, group int64, onRootMismatch bool) error
	// Vacate ends the host's own use of the pod's volumes: ownership changes and subPath mounts. It fails with FailedPrecondition
	// while the pod runs.
	Vacate(ctx context.Context, uid types.UID) error
}

// AttachmentName returns the name of the VolumeAttachment of a CSI volume on a node.
func AttachmentName(driver, handle, node string) string {
	return fmt.Sprintf("csi-%x", sha256.Sum256([]byte(handle+driver+node)))
}
