// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"sync"

	"github.com/containerd/errdefs"
	"google.golang.org/protobuf/proto"
	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
	"github.com/tombolo-dev/tombolo/lifecycle/podenv"
)

// MountInput is the input to Manager.Mounts.
type MountInput struct {
	Pod          *v1.Pod
	Container    *v1.Container
	RestartCount int32
	Env          []*runtimeapi.KeyValue
	// Images maps the names of image volumes to the runtime's image references.
	Images map[string]string
	// WholeImages is true if the runtime ignores an image volume's subPath and would mount the whole image.
	WholeImages bool
	// RecursiveReadOnly is true if the pod's runtime handler supports recursive read-only mounts.
	RecursiveReadOnly bool
	// TerminationLog is the result of Manager.TerminationLog for RestartCount. If it is empty, Mounts creates the file.
	TerminationLog string
	// Meter counts the mounts. If it is nil, podenv.Limit applies.
	Meter *budget.Meter
}

// Mounts returns a container's CRI mounts: its volumeMounts in order, then its termination message file, which is recreated for
// each restart. Each call resolves subPaths again with the container's environment. Prepare and EnsureShares must have succeeded.
//
// Errors other than Unavailable are configuration errors, reported as CreateContainerConfigError.
func (m *Manager) Mounts(ctx context.Context, in MountInput) ([]*runtimeapi.Mount, error) {
	pod, container := in.Pod, in.Container
	locations := m.state(pod.UID).locations
	mounts := make([]*runtimeapi.Mount, 0, len(container.VolumeMounts)+1)
	meter := cmp.Or(in.Meter, podenv.Limit.Meter())
	env := sync.OnceValue(func() map[string]string { return podenv.Values(in.Env) })
	for i := range container.VolumeMounts {
		result, err := m.mount(ctx, in, i, locations, env)
		if err != nil {
			return nil, err
		}
		if err := meter.Add(proto.Size(result)); err != nil { // each mount of an image repeats the pod's annotations
			return nil, fmt.Errorf("volumeMounts[%d]: %w", i, err)
		}
		mounts = append(mounts, result)
	}
	if container.TerminationMessagePath == "" {
		return mounts, nil
	}
	file := in.TerminationLog
	if file == "" {
		var err error
		if file, err = m.TerminationLog(ctx, pod, container, in.RestartCount); err != nil {
			return nil, err
		}
	}
	return append(mounts, &runtimeapi.Mount{
		HostPath:       file,
		ContainerPath:  absolute(container.TerminationMessagePath),
		SelinuxRelabel: true,
	}), nil
}

// TerminationLog creates the termination message file of a container instance, and returns its host path or "" if it has none.
func (m *Manager) TerminationLog(ctx context.Context, pod *v1.Pod, container *v1.Container, restartCount int32) (string, error) {
	if container.TerminationMessagePath == "" {
		return "", nil
	}
	file, err := m.opts.Dirs.EnsureTerminationLog(ctx, pod.UID, container.Name, restartCount)
	if err != nil {
		return "", fmt.Errorf("creating the termination message file of container %q: %w", container.Name, err)
	}
	return file, nil
}

// mount returns the CRI mount for the container's volumeMount at index i.
func (m *Manager) mount(
	ctx context.Context, in MountInput, i int, locations map[string]location, env func() map[string]string,
) (*runtimeapi.Mount, error) {
	pod, container, mount := in.Pod, in.Container, &in.Container.VolumeMounts[i]
	at := slices.IndexFunc(pod.Spec.Volumes, func(v v1.Volume) bool { return v.Name == mount.Name })
	ref, isImage := in.Images[mount.Name]
	volumeAt, ok := locations[mount.Name]
	if at < 0 || !ok && !isImage {
		return nil, fmt.Errorf("cannot find volume %q to mount into container %q", mount.Name, container.Name)
	}
	volume := &pod.Spec.Volumes[at]
	part, err := subPath(mount, env)
	if err != nil {
		return nil, err
	}
	propagation, err := toPropagation(mount.MountPropagation)
	if err != nil {
		return nil, fmt.Errorf("mounting volume %q into container %q: %w", mount.Name, container.Name, err)
	}
	recursive, err := recursiveReadOnly(mount, in.RecursiveReadOnly)
	if err != nil {
		return nil, fmt.Errorf("failed to resolve recursive read-only mode: %w", err)
	}
	out := &runtimeapi.Mount{
		HostPath: volumeAt.path, ContainerPath: absolute(mount.MountPath), Propagation: propagation,
		Readonly: mount.ReadOnly || volumeAt.readOnly || isImage, RecursiveReadOnly: recursive,
		// hostPath volumes keep their SELinux labels.
		SelinuxRelabel: (kindOf(volume) != "" || volumeAt.label) && !labeledBefore(container, i),
	}
	switch {
	case isImage && part != "" && in.WholeImages:
		return nil, fmt.Errorf("cannot mount subPath %q of image volume %q into container %q: the host's containerd would mount the whole image; upgrade it to 2.2 or later",
			part, mount.Name, container.Name)
	case isImage:
		out.Image = &runtimeapi.ImageSpec{Image: ref, UserSpecifiedImage: volume.Image.Reference, Annotations: pod.Annotations}
		out.ImageSubPath = part
	case part != "":
		out.HostPath, err = m.ensureSubPath(ctx, pod.UID, volume, host.SubPath{
			HostPath:  volumeAt.path,
			Path:      part,
			Container: container.Name,
			Mount:     i,
		})
	}
	return out, err
}

// labeledBefore reports whether an earlier mount of the container already relabels the whole volume. subPath mounts do not.
func labeledBefore(container *v1.Container, i int) bool {
	return slices.ContainsFunc(container.VolumeMounts[:i], func(m v1.VolumeMount) bool {
		return m.Name == container.VolumeMounts[i].Name && m.SubPath == "" && m.SubPathExpr == ""
	})
}

// recursiveReadOnly resolves a mount's recursiveReadOnly mode against runtime support. Error messages match the kubelet's.
func recursiveReadOnly(mount *v1.VolumeMount, supported bool) (bool, error) {
	mode := ptr.Deref(mount.RecursiveReadOnly, v1.RecursiveReadOnlyDisabled)
	propagation := ptr.Deref(mount.MountPropagation, v1.MountPropagationNone)
	switch {
	case mode == v1.RecursiveReadOnlyDisabled:
		return false, nil
	case mode != v1.RecursiveReadOnlyIfPossible && mode != v1.RecursiveReadOnlyEnabled:
		return false, fmt.Errorf("unknown recursive read-only mode %q", mode)
	case !mount.ReadOnly:
		return false, fmt.Errorf("volume %q requested recursive read-only mode, but it is not read-only", mount.Name)
	case propagation != v1.MountPropagationNone:
		return false, fmt.Errorf("volume %q requested recursive read-only mode, but it is not compatible with propagation %q", mount.Name, propagation)
	case mode == v1.RecursiveReadOnlyEnabled && !supported:
		return false, fmt.Errorf("volume %q requested recursive read-only mode, but it is not supported by the runtime", mount.Name)
	default:
		return supported, nil
	}
}

// Devices returns the CRI devices for a container's volumeDevices. Prepare must have succeeded.
func (m *Manager) Devices(pod *v1.Pod, container *v1.Container) ([]*runtimeapi.Device, error) {
	locations := m.state(pod.UID).locations
	devices := make([]*runtimeapi.Device, 0, len(container.VolumeDevices))
	for _, device := range container.VolumeDevices {
		disk, ok := locations[device.Name]
		if !ok || !disk.block {
			return nil, fmt.Errorf("cannot find volume %q to pass into container %q", device.Name, container.Name)
		}
		permissions := "mrw"
		if disk.readOnly {
			permissions = "r"
		}
		devices = append(devices, &runtimeapi.Device{
			HostPath:      disk.path,
			ContainerPath: absolute(device.DevicePath),
			Permissions:   permissions,
		})
	}
	return devices, nil
}

func toPropagation(mode *v1.MountPropagationMode) (runtimeapi.MountPropagation, error) {
	switch ptr.Deref(mode, v1.MountPropagationNone) {
	case v1.MountPropagationNone:
		return runtimeapi.MountPropagation_PROPAGATION_PRIVATE, nil
	case v1.MountPropagationHostToContainer:
		return runtimeapi.MountPropagation_PROPAGATION_HOST_TO_CONTAINER, nil
	case v1.MountPropagationBidirectional:
		return runtimeapi.MountPropagation_PROPAGATION_BIDIRECTIONAL, nil
	default:
		return 0, fmt.Errorf("unknown mountPropagation %q: %w", *mode, errdefs.ErrInvalidArgument)
	}
}

// absolute resolves a relative path against the container's root.
func absolute(p string) string {
	if path.IsAbs(p) {
		return p
	}
	return path.Join("/", p)
}
