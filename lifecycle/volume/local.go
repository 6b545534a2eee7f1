// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
	"github.com/tombolo-dev/tombolo/internal/util/podvolume"
)

// setUpLocal validates the path of a hostPath or local PersistentVolume, which already exists on the host, and returns it. For a local
// volume, it also applies fsGroup and has the host mount it if it has mount options.
func (m *Manager) setUpLocal(ctx context.Context, pod *v1.Pod, name string, pv *v1.PersistentVolume, readOnly bool) (string, error) {
	want := host.Volume{Name: name}
	switch block := ptr.Deref(pv.Spec.VolumeMode, v1.PersistentVolumeFilesystem) == v1.PersistentVolumeBlock; {
	case pv.Spec.Local != nil:
		want.Local = &host.LocalVolume{Path: pv.Spec.Local.Path, Block: block}
		if !block { // as in the kubelet, block volumes get none of these settings
			want.Local.Sole, want.Local.MountOptions = forOnePod(pv), mountOptions(pv)
			want.Local.Alias = mountAlias(pod, pv)
		}
		if security := pod.Spec.SecurityContext; !block && !readOnly && security != nil {
			want.Local.FSGroup = security.FSGroup
			want.Local.OnRootMismatch = ptr.Deref(security.FSGroupChangePolicy, v1.FSGroupChangeAlways) == v1.FSGroupChangeOnRootMismatch
		}
	case block:
		return "", fmt.Errorf("hostPath volumes do not support volumeMode Block; use a local volume")
	default:
		want.HostPath, want.HostPathType = pv.Spec.HostPath.Path, string(ptr.Deref(pv.Spec.HostPath.Type, v1.HostPathUnset))
	}
	var result host.ReadyVolume
	var err error
	if want.Local == nil || want.Local.FSGroup == nil {
		result, err = m.opts.Dirs.EnsureVolume(ctx, pod.UID, want)
	} else {
		result, err = m.ensureWithFSGroup(ctx, pod, pv.Name, want)
	}
	return result.Path, err
}

// mountAlias returns the kubelet's name for the mount of a local volume, or "" if the mount of one of the pod's claims may have that name.
func mountAlias(pod *v1.Pod, pv *v1.PersistentVolume) string {
	if slices.ContainsFunc(pod.Spec.Volumes, func(v v1.Volume) bool { return v.Name == pv.Name && podvolume.ClaimName(pod, &v) != "" }) {
		return ""
	}
	return pv.Name
}

// forOnePod reports whether ReadWriteOncePod is pv's only access mode. With several modes, the one that a pod uses is unknown.
func forOnePod(pv *v1.PersistentVolume) bool {
	return len(pv.Spec.AccessModes) == 1 && pv.Spec.AccessModes[0] == v1.ReadWriteOncePod
}

// mountOptions returns pv's mount options, sorted and deduplicated as in the kubelet. The legacy annotation overrides the spec.
func mountOptions(pv *v1.PersistentVolume) []string {
	options := slices.Clone(pv.Spec.MountOptions)
	if legacy, ok := pv.Annotations[v1.MountOptionAnnotation]; ok {
		options = strings.Split(legacy, ",")
	}
	options = slices.DeleteFunc(options, func(o string) bool { return o == "" })
	slices.Sort(options)
	return slices.Compact(options)
}

// The kubelet's initial delay and interval for events about a slow fsGroup ownership change.
const (
	ownershipWarningDelay    = 30 * time.Second
	ownershipWarningInterval = time.Minute
)

// ensureWithFSGroup sets up a local volume with an fsGroup, and records the kubelet's events about the ownership change.
func (m *Manager) ensureWithFSGroup(ctx context.Context, pod *v1.Pod, pv string, want host.Volume) (host.ReadyVolume, error) {
	stop := backoff.Repeat(ctx, m.opts.Clock, ownershipWarningDelay, ownershipWarningInterval, func() { m.warnSlowOwnershipChange(pod, pv) })
	result, err := m.opts.Dirs.EnsureVolume(ctx, pod.UID, want)
	stop()
	if result.OtherGroup != nil {
		m.opts.Recorder.Eventf(pod, v1.EventTypeWarning, "AlreadyMountedVolume",
			"The requested fsGroup is %d, but the volume %s has GID %d. The volume may not be shareable.", *want.Local.FSGroup, pv, *result.OtherGroup)
	}
	return result, err
}

func (m *Manager) warnSlowOwnershipChange(pod *v1.Pod, pv string) {
	m.opts.Recorder.Eventf(pod, v1.EventTypeWarning, "VolumePermissionChangeInProgress",
		"Setting volume ownership for %s/volumes/kubernetes.io~local-volume/%s "+
			"is taking longer than expected, consider using OnRootMismatch - "+
			"https://kubernetes.io/docs/tasks/configure-pod-container/security-context/"+
			"#configure-volume-permission-and-ownership-change-policy-for-pods", pod.UID, pv)
}

// sourceName returns the API field name of pv's volume source, such as "iscsi".
func sourceName(pv *v1.PersistentVolume) string {
	if csi := pv.Spec.CSI; csi != nil {
		return fmt.Sprintf("csi (driver %q)", csi.Driver)
	}
	source := reflect.ValueOf(pv.Spec.PersistentVolumeSource)
	for i := range source.NumField() {
		if !source.Field(i).IsNil() {
			name, _, _ := strings.Cut(source.Type().Field(i).Tag.Get("json"), ",")
			return name
		}
	}
	return "unknown"
}
