// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
)

// Pod identifies a pod in directory and log names. The host rejects a field that contains a path separator or is a dot name.
type Pod struct {
	UID       types.UID
	Namespace string
	Name      string
}

// PodDirs manages each pod's directory under RootDir and its log directory under PodLogsDir.
type PodDirs interface {
	// EnsurePod creates the pod directory (0750, with the subdirectories volumes, plugins and containers) and the pod log
	// directory (0755, with one subdirectory per container).
	EnsurePod(ctx context.Context, pod Pod, containers []string) error
	// EnsureVolume sets up a volume and returns its path on the host.
	EnsureVolume(ctx context.Context, uid types.UID, volume Volume) (ReadyVolume, error)
	// EnsureTerminationLog creates an empty termination message file (0666) and returns its path. Each restartCount has its own file.
	EnsureTerminationLog(ctx context.Context, uid types.UID, container string, restartCount int32) (path string, err error)
	// RemovePod removes the pod's cgroup, killing any process left in it, and the pod directory, unmounting everything under it.
	// A missing pod is not an error; a running sandbox, container or hook, or a mount that cannot be unmounted, is
	// FailedPrecondition. The pod's log directories are removed if removeLogs is set or if they are empty.
	RemovePod(ctx context.Context, uid types.UID, removeLogs bool) error
	// ListPods returns the UIDs for which RemovePod has something to remove: a directory, or a cgroup that reappeared.
	ListPods(ctx context.Context) ([]types.UID, error)
}

// MaxHostsFile is the size limit in bytes for the content passed to EnsureHostsFile.
const MaxHostsFile = 2 << 20

// PodFiles manages per-pod files that are mounted into containers.
type PodFiles interface {
	// EnsureHostsFile writes the pod's hosts file (0644) if its content differs, and returns its path. The file is updated in
	// place because it is bind-mounted into every container of the pod.
	EnsureHostsFile(ctx context.Context, uid types.UID, content []byte) (path string, err error)
}

// IDsPerPod is the number of UIDs and GIDs in a pod's user namespace, the kubelet's default. Ranges start at multiples of it and
// never overlap the IDs of the host's own users.
const IDsPerPod = 1 << 16

// IDRange is a range of host UIDs and GIDs.
type IDRange struct {
	First  uint32
	Length uint32
}

// UserNamespaces allocates ID ranges for pods with a user namespace.
type UserNamespaces interface {
	// EnsureIDRange returns the pod's exclusive ID range. The first call allocates and persists the range, and RemovePod releases
	// it. The error is ResourceExhausted if no range is free.
	EnsureIDRange(ctx context.Context, uid types.UID) (IDRange, error)
}
