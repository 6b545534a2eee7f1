// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/pluginapi"
	"github.com/tombolo-dev/tombolo/internal/util/podvolume"
)

// setUp is one pass over a pod's volumes. A failed volume does not block the others.
type setUp struct {
	*Manager
	pod       *v1.Pod
	locations map[string]location
	written   map[string]digest
	usage     *podUsage
	// recreate ignores the results of earlier passes.
	recreate bool
	// refreshing makes a volume fail instead of waiting for other pods, because the pod's kills and restarts follow.
	refreshing bool
	causes     []*SetUpError
	// missing is true if a volume failed and has no earlier version to fall back on.
	missing bool
	// yield lets the next volume begin before this one is set up. It is nil in a refresh, which only sets up file sets.
	yield func()
}

func (m *Manager) newSetUp(pod *v1.Pod, before state) *setUp {
	s := &setUp{Manager: m, pod: pod, locations: map[string]location{}, written: map[string]digest{}, usage: m.usageOf(pod.UID)}
	maps.Copy(s.locations, before.locations)
	maps.Copy(s.written, before.written)
	return s
}

// usedVolumes returns the volumes that containers use, except image volumes.
func (s *setUp) usedVolumes() []*v1.Volume {
	var used []*v1.Volume
	for i := range s.pod.Spec.Volumes {
		v := &s.pod.Spec.Volumes[i]
		if mounted, mapped := usesOf(s.pod, v.Name); (mounted || mapped) && v.Image == nil {
			used = append(used, v)
		}
	}
	return used
}

// refresh sets up the used file sets one at a time. Its errors are those of runOne.
func (s *setUp) refresh(ctx context.Context) error {
	for _, v := range s.usedVolumes() {
		if !isFileSet(v) {
			continue
		}
		if err := s.runOne(ctx, v); err != nil {
			return err
		}
	}
	return nil
}

// runOne sets up a volume. It returns an error only if the host is unreachable or ctx is canceled.
func (s *setUp) runOne(ctx context.Context, v *v1.Volume) error {
	err := s.setUpVolume(ctx, v)
	if err != nil && !interrupted(ctx, err) {
		s.causes = append(s.causes, &SetUpError{Volume: v.Name, Err: err})
		err = s.keepExisting(ctx, v)
	}
	if err != nil {
		return fmt.Errorf("setting up volume %q of pod \"%s/%s\": %w", v.Name, s.pod.Namespace, s.pod.Name, err)
	}
	return nil
}

// interrupted reports whether err stems from cancellation or an unreachable host rather than from the volume.
func interrupted(ctx context.Context, err error) bool {
	return ctx.Err() != nil || cri.OutcomeUnknown(err)
}

// keepExisting falls back to the existing version of a volume whose setup failed, for example because its ConfigMap was deleted
// or its hostPath changed type. As with the kubelet, containers keep using that version, even if an earlier process wrote it.
func (s *setUp) keepExisting(ctx context.Context, v *v1.Volume) error {
	if _, known := s.locations[v.Name]; known && !s.recreate {
		return nil
	}
	if !isFileSet(v) {
		s.missing = true
		return nil
	}
	result, err := s.opts.Dirs.EnsureVolume(ctx, s.pod.UID, host.Volume{Name: v.Name, Written: kindOf(v)})
	switch {
	case err == nil:
		s.locations[v.Name] = location{path: result.Path, readOnly: true}
	case interrupted(ctx, err):
		return err
	default:
		s.missing = true
	}
	return nil
}

func (s *setUp) setUpVolume(ctx context.Context, v *v1.Volume) (err error) {
	if isFileSet(v) {
		return s.files(ctx, v)
	}
	var at location
	if _, known := s.locations[v.Name]; known && !s.recreate && podvolume.ClaimName(s.pod, v) != "" {
		return nil // later changes to the PVC do not affect a pod that already has the volume
	}
	switch {
	case podvolume.ClaimName(s.pod, v) != "":
		at, err = s.setUpClaim(ctx, v)
	case v.NFS != nil:
		at, err = s.mountNFS(ctx, v.Name, v.NFS, nil, false)
	case v.CSI != nil && s.opts.CSI != nil:
		var published pluginapi.PublishedVolume
		published, err = s.publish(ctx, v, nil)
		at = location{path: published.Path, readOnly: ptr.Deref(v.CSI.ReadOnly, false), label: published.Relabel}
	default:
		var want host.Volume
		if want, err = s.directory(v); err == nil {
			var result host.ReadyVolume
			result, err = s.opts.Dirs.EnsureVolume(ctx, s.pod.UID, want)
			at.path = result.Path
		}
	}
	if err != nil {
		return err
	}
	s.locations[v.Name] = at
	return nil
}

// publish sets up a CSI volume. No other volume lies inside it, so none waits for its driver.
func (s *setUp) publish(ctx context.Context, v *v1.Volume, pv *v1.PersistentVolume) (pluginapi.PublishedVolume, error) {
	s.yield()
	return s.opts.CSI.Publish(ctx, s.pod, v, pv)
}

// directory builds the host request for an emptyDir or hostPath volume.
func (s *setUp) directory(v *v1.Volume) (host.Volume, error) {
	out := host.Volume{Name: v.Name}
	switch {
	case v.EmptyDir != nil:
		out.EmptyDir, out.FSGroup = true, fsGroup(s.pod)
		if v.EmptyDir.Mode != nil {
			mode := uint32(*v.EmptyDir.Mode) //nolint:gosec // API validation allows only permission bits
			out.Mode = &mode
		}
		switch v.EmptyDir.Medium {
		case v1.StorageMediumDefault:
		case v1.StorageMediumMemory:
			out.Memory, out.SizeBytes = true, memorySize(s.pod, v.EmptyDir.SizeLimit, s.opts.Allocatable())
		default:
			size, err := pageSize(s.pod, v.EmptyDir.Medium)
			if err != nil {
				return out, err
			}
			out.HugePageBytes, out.SizeBytes = size, quantity(v.EmptyDir.SizeLimit)
		}
	case v.HostPath != nil:
		out.HostPath, out.HostPathType = v.HostPath.Path, string(ptr.Deref(v.HostPath.Type, v1.HostPathUnset))
	default:
		return out, fmt.Errorf("unsupported volume type: %w", errdefs.ErrNotImplemented)
	}
	return out, nil
}

// files writes a volume's files to the host unless the host already has the current version.
func (s *setUp) files(ctx context.Context, v *v1.Volume) error {
	set, release, err := s.buildWithinLimits(ctx, v)
	if err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		return errors.New(err.Error()) // drop the class, so that an API error is not mistaken for an unreachable host
	}
	defer release()
	now := digestOf(set)
	if _, known := s.locations[v.Name]; known && s.written[v.Name] == now {
		return nil
	}
	delete(s.written, v.Name) // if the response is lost, the contents on the host are unknown
	path, err := s.opts.Files.WriteFiles(ctx, s.pod.UID, set)
	if err != nil {
		return err
	}
	s.locations[v.Name], s.written[v.Name] = location{path: path, readOnly: true}, now
	return nil
}

// err returns the pass's volume failures as an *UnmountedError, or nil.
func (s *setUp) err() error {
	if len(s.causes) == 0 {
		return nil
	}
	return &UnmountedError{Causes: s.causes}
}
