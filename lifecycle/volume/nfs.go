// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/util/dnsname"
	"github.com/tombolo-dev/tombolo/internal/util/podvolume"
)

// NFSShare is an export to mount for a pod.
type NFSShare struct {
	// Name is the name of the mount point, which is unique among the pod's shares.
	Name         string
	Server, Path string
	// Options are the options of mount.nfs. A later one overrides an earlier one.
	Options []string
}

// NFSMounter mounts NFS shares on the host.
type NFSMounter interface {
	// Mount mounts a share in the pod's directory, and returns its host path. It is idempotent. An error caused by an unreachable
	// host must keep its errdefs class, and the text of any other is shown to the pod's user. Dirs.RemovePod unmounts the share.
	Mount(ctx context.Context, uid types.UID, share NFSShare) (path string, err error)
}

// mountNFS mounts a share. No other volume lies inside it, so none waits for its server.
func (s *setUp) mountNFS(ctx context.Context, name string, source *v1.NFSVolumeSource, options []string, readOnly bool) (location, error) {
	if s.opts.NFS == nil {
		return location{}, errors.New("nfs volumes are not supported by this node")
	}
	s.yield()
	readOnly = readOnly || source.ReadOnly
	if readOnly {
		options = append(options, "ro")
	}
	share := NFSShare{Name: name, Server: source.Server, Path: source.Path, Options: options}
	path, err := s.mountShare(ctx, s.pod.UID, share)
	return location{path: path, readOnly: readOnly, share: &share}, err
}

func (m *Manager) mountShare(ctx context.Context, uid types.UID, share NFSShare) (path string, err error) {
	share.Server = m.resolveService(ctx, share.Server)
	return m.opts.NFS.Mount(ctx, uid, share)
}

// EnsureShares mounts a container's shares again if the host's owner has unmounted them. The container would otherwise write to the
// host's disk. The check follows the image pull, which can end long after Prepare.
func (m *Manager) EnsureShares(ctx context.Context, pod *v1.Pod, container *v1.Container) error {
	locations := m.state(pod.UID).locations
	for _, v := range pod.Spec.Volumes {
		share := locations[v.Name].share
		used := slices.ContainsFunc(container.VolumeMounts, func(mount v1.VolumeMount) bool { return mount.Name == v.Name })
		if share == nil || !used {
			continue
		}
		if _, err := m.mountShare(ctx, pod.UID, *share); err != nil {
			failure := &SetUpError{Volume: share.Name, Err: err}
			if !interrupted(ctx, err) {
				m.opts.Recorder.Event(pod, v1.EventTypeWarning, ReasonMount, failure.Error())
			}
			return failure
		}
	}
	return nil
}

// setUpNFSClaim mounts the PersistentVolume of a claim.
func (s *setUp) setUpNFSClaim(ctx context.Context, v *v1.Volume, pv *v1.PersistentVolume, readOnly bool) (location, error) {
	at, err := s.mountNFS(ctx, nfsMountName(s.pod, v, pv), pv.Spec.NFS, mountOptions(pv), readOnly)
	if err != nil {
		return location{}, &operationError{operation: operationFor(false, "SetUp"), volume: pv.Name, err: err}
	}
	at.bound = pv
	return at, nil
}

// nfsMountName returns the kubelet's name for the mount of a claim, under which backup agents look for it. It returns the name of the
// pod's volume if another volume of the pod could have the same mount point, because the two may differ in their share or in readOnly.
func nfsMountName(pod *v1.Pod, v *v1.Volume, pv *v1.PersistentVolume) string {
	conflicts := func(other v1.Volume) bool {
		sameClaim := podvolume.ClaimName(pod, &other) == podvolume.ClaimName(pod, v)
		return other.Name != v.Name && (other.Name == pv.Name || sameClaim)
	}
	if slices.ContainsFunc(pod.Spec.Volumes, conflicts) {
		return v.Name
	}
	return pv.Name
}

// resolveService returns the ClusterIP of a server that is named NAME.NAMESPACE.svc, with or without the cluster domain, because the host
// does not use the cluster's DNS. It returns any other server unchanged, and also a Service that is unknown, whose share may be mounted.
func (m *Manager) resolveService(ctx context.Context, server string) string {
	labels := strings.Split(strings.TrimSuffix(dnsname.Normalize(server), "."+dnsname.Normalize(m.opts.ClusterDomain)), ".")
	if len(labels) != 3 || labels[2] != "svc" {
		return server
	}
	services, _ := m.opts.Objects.Services(ctx, labels[1])
	for _, service := range services {
		if _, err := netip.ParseAddr(service.Spec.ClusterIP); err == nil && service.Name == labels[0] {
			return service.Spec.ClusterIP
		}
	}
	return server
}
