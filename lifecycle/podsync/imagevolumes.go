// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/image"
)

// podImages pulls the images that one sync needs.
type podImages struct {
	*scope
	// volumeRefs and volumeErrs hold the pull results of image volumes, by volume name.
	volumeRefs map[string]string
	volumeErrs map[string]error
}

// ensure returns the image to create a container from. previous is its newest instance; it and found may be nil.
func (m *podImages) ensure(ctx context.Context, c *v1.Container, previous *cri.ContainerStatus, found *image.Found) (string, error) {
	if m.opts.ReuseImages && previous != nil && previous.ImageRef != "" && previous.Hash == cri.ContainerHash(c) {
		return previous.ImageRef, nil
	}
	if m.opts.ReuseImages && c.ImagePullPolicy != v1.PullNever {
		c = &v1.Container{Name: c.Name, Image: c.Image, ImagePullPolicy: v1.PullIfNotPresent}
	}
	return m.opts.Images.EnsureImage(ctx, m.pod, c, m.sandbox, found)
}

// ensureVolumes pulls the images of the container's image volumes, each at most once per sync. Errors come from Images or ctx.
func (m *podImages) ensureVolumes(ctx context.Context, c *v1.Container) error {
	for i := range m.pod.Spec.Volumes {
		v := &m.pod.Spec.Volumes[i]
		if v.Image == nil || !slices.ContainsFunc(c.VolumeMounts, func(m v1.VolumeMount) bool { return m.Name == v.Name }) {
			continue
		}
		if err, failed := m.volumeErrs[v.Name]; failed {
			return err
		}
		if _, known := m.volumeRefs[v.Name]; known {
			continue
		}
		// The container name is left empty so that pull events are recorded on the pod.
		ref, err := m.ensure(ctx, &v1.Container{Image: v.Image.Reference, ImagePullPolicy: v.Image.PullPolicy}, nil, nil)
		if m.volumeRefs == nil {
			m.volumeRefs, m.volumeErrs = map[string]string{}, map[string]error{}
		}
		if err != nil {
			m.volumeErrs[v.Name] = err
			return err
		}
		m.volumeRefs[v.Name] = ref
	}
	return nil
}

// recursiveReadOnly reports whether the container requests recursive read-only mounts and its runtime handler supports them.
func (b *configBuilder) recursiveReadOnly(ctx context.Context, c *v1.Container) (bool, error) {
	requested := func(m v1.VolumeMount) bool {
		return ptr.Deref(m.RecursiveReadOnly, v1.RecursiveReadOnlyDisabled) != v1.RecursiveReadOnlyDisabled
	}
	if !slices.ContainsFunc(c.VolumeMounts, requested) {
		return false, nil
	}
	_, features, err := b.handlerFeatures(ctx)
	return ptr.Deref(features.RecursiveReadOnlyMounts, false), err
}

// minImageSubPathVersion is the first containerd version that supports subPath on image volumes. Older ones mount the whole image.
var minImageSubPathVersion = version.MustParseGeneric("2.2")

// ignoresImageSubPath reports whether the runtime is a containerd older than minImageSubPathVersion.
func ignoresImageSubPath(node *v1.Node) bool {
	if node == nil {
		return false
	}
	text, isContainerd := strings.CutPrefix(node.Status.NodeInfo.ContainerRuntimeVersion, cri.RuntimeName+"://")
	has, err := version.ParseGeneric(text)
	return isContainerd && err == nil && !has.AtLeast(minImageSubPathVersion)
}
