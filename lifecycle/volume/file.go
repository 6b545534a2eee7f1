// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"fmt"
	"slices"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// ReadFile reads a file from one of the pod's volumes. It returns InvalidArgument if the pod has no such volume or the volume
// is not stored in the pod directory.
func (m *Manager) ReadFile(ctx context.Context, pod *v1.Pod, volume, path string) ([]byte, error) {
	at := slices.IndexFunc(pod.Spec.Volumes, func(v v1.Volume) bool { return v.Name == volume })
	if at < 0 || kindOf(&pod.Spec.Volumes[at]) == "" {
		return nil, fmt.Errorf("pod has no readable volume %q: %w", volume, errdefs.ErrInvalidArgument)
	}
	return m.opts.Files.ReadVolumeFile(ctx, pod.UID, host.VolumeFile{Volume: volume, Kind: kindOf(&pod.Spec.Volumes[at]), Path: path})
}
