// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import "context"

// PodUsage is a pod's ephemeral storage usage in bytes. Memory-backed volumes are not counted.
type PodUsage struct {
	// Volumes is the usage of emptyDir and ConfigMap volumes, by volume name.
	Volumes map[string]int64
	// Containers is keyed by container name.
	Containers map[string]ContainerUsage
	// Other is the usage of the pod's remaining files, such as the hosts file.
	Other int64
	// Inodes counts the files and directories of the volumes and logs, and LayerInodes those of the writable layers.
	Inodes, LayerInodes int64
}

// ContainerUsage is a container's ephemeral storage usage in bytes.
type ContainerUsage struct {
	Logs int64
	// Layer is the size of the writable layer, as last measured by the runtime. Elsewhere reports that the layer is on a
	// different filesystem than the pod directories.
	Layer     int64
	Elsewhere bool
}

// UsageReader measures the ephemeral storage usage of pods.
type UsageReader interface {
	// PodUsage walks all files of the pod, which can be slow, and fails if ctx is done first. After one minute it returns the
	// partial sum as a lower bound. It queries the runtime for writable layers only if layers is set. An unknown pod has no usage.
	PodUsage(ctx context.Context, pod Pod, layers bool) (*PodUsage, error)
}
