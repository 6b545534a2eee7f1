// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
)

// Volume describes a volume for EnsureVolume. Exactly one of EmptyDir, HostPath, Local and Written is set.
type Volume struct {
	Name string
	// EmptyDir selects an emptyDir volume, which is on disk unless Memory is set.
	EmptyDir bool
	// Memory backs the emptyDir with a tmpfs of SizeBytes (zero: the kernel's default). An existing tmpfs is not resized.
	Memory    bool
	SizeBytes int64
	// HugePageBytes backs the emptyDir with a hugetlbfs of this page size. An unsupported size is FailedPrecondition.
	HugePageBytes int64
	// Mode is the emptyDir's mode at creation. Nil means 0777, plus the sticky bit if it is memory-backed.
	Mode *uint32
	// FSGroup is the emptyDir's group at creation. Nil means the group of the host process.
	FSGroup *int64
	// HostPath selects a hostPath volume, which is checked or created according to HostPathType ("", DirectoryOrCreate,
	// Directory, FileOrCreate, File, Socket, CharDevice, BlockDevice). A type mismatch is FailedPrecondition.
	HostPath     string
	HostPathType string
	// Local selects a local PersistentVolume.
	Local *LocalVolume
	// Written selects an existing volume of this kind and keeps the files from the last WriteFiles. The error is NotFound if
	// there are none, as with a tmpfs after a reboot.
	Written VolumeKind
	// NoLinks asserts that the path in HostPath or Local contained no symlink when the host policy checked it, so a symlink
	// found there must not be followed. The field is not sent over the link.
	NoLinks bool
}

// LocalVolume is an existing directory or block device on the host. Any other file type is FailedPrecondition.
type LocalVolume struct {
	Path string
	// Block requires Path to be a block device.
	Block bool
	// FSGroup is the group that gets ownership of the directory tree and read-write access to it; nil changes nothing. Ownership
	// is changed once per pod, and not while another pod uses the directory. The next call resumes an interrupted change.
	FSGroup *int64
	// OnRootMismatch skips the ownership change if the top directory already belongs to FSGroup.
	OnRootMismatch bool
	// Sole enforces ReadWriteOncePod: the error is FailedPrecondition while another pod uses the directory.
	Sole bool
	// MountOptions are mount(8) options for the pod's bind mount. An option that the host does not support is FailedPrecondition.
	MountOptions []string
	// Alias, if set, is a second name under which the pod's bind mount appears in its plugin directory. It must differ from the
	// names of the pod's local volumes. A volume without a bind mount gets no alias.
	Alias string
	// InPlace makes containers mount Path directly, including submounts, because a per-pod bind mount would grant more access
	// than the host policy allows. Only the host sets it.
	InPlace bool
}

// ReadyVolume is the result of EnsureVolume.
type ReadyVolume struct {
	// Path is the volume's path on the host.
	Path string
	// OtherGroup is the directory's current group if it differs from FSGroup and was kept because another pod uses the
	// directory. Only the call that detects the conflict sets it.
	OtherGroup *int64
}

// VolumeKind is the type of a volume under the pod directory, as spelled in the name of its plugin directory.
type VolumeKind string

// Volume kinds. All but emptyDirs are populated from a FileSet, which is stored on disk for a ConfigMap and in tmpfs otherwise.
const (
	EmptyDirVolume    VolumeKind = "empty-dir"
	ConfigMapVolume   VolumeKind = "configmap"
	SecretVolume      VolumeKind = "secret"
	DownwardAPIVolume VolumeKind = "downward-api"
	ProjectedVolume   VolumeKind = "projected"
	// LocalVolumeMount is a pod's bind mount of a local volume. This kind is used only for subPaths.
	LocalVolumeMount VolumeKind = "local-volume"
	// NFSMount is a pod's mount of an NFS share. This kind is used only for subPaths, whose HostPath then ends in the mount's name.
	NFSMount VolumeKind = "nfs"
)

// Limits of a FileSet. Each source object is at most 1 MiB.
const (
	MaxFileSetBytes = 12 << 20
	MaxFileSetFiles = 20_000
)

// FileSet is the complete content of a volume. Its files must never be logged.
type FileSet struct {
	Volume string
	Kind   VolumeKind
	// SizeBytes is the size of the tmpfs at creation. Zero means the kernel's default.
	SizeBytes int64
	Files     []File
	// FSGroup owns and can read all files and directories, and directories are setgid. Nil means the group of the host process.
	FSGroup *int64
	// MountPoints are directories, relative to the volume, to create for nested mounts.
	MountPoints []string
}

// File is one file of a FileSet.
type File struct {
	// Path is relative to the volume, without "..".
	Path string
	Data []byte
	// Mode has permission bits only.
	Mode uint32
	// User owns the file. Nil means the user of the host process.
	User *int64
}

// SubPath describes the subPath of a container's volume mount.
type SubPath struct {
	// Volume and Kind identify a volume under the pod directory. If Kind is empty, the volume is the directory HostPath.
	Volume   string
	Kind     VolumeKind
	HostPath string
	// NoLinks applies to HostPath; see Volume.NoLinks.
	NoLinks bool
	// ReadOnly means that the host policy allows only reading HostPath. A missing subPath is then NotFound instead of created,
	// and the returned path ends in ReadOnlySubPathSuffix. The field is not sent over the link.
	ReadOnly bool
	// Path is relative to the volume, without "..".
	Path string
	// Container and Mount identify the volume mount. Mount is the index among the container's mounts.
	Container string
	Mount     int
}

// ReadOnlySubPathSuffix marks the bind mount of a read-only subPath, so that the host policy can deny mounting it for writing. A
// read-only bind mount alone is not enough, because the runtime can remount it.
const ReadOnlySubPathSuffix = ".ro"

// PinnedPath is a validated host path to bind-mount at a stable location, so that a pod cannot swap it before the runtime uses it.
type PinnedPath struct {
	// Path must not contain symlinks. A symlink found there is not followed.
	Path string
	// Make creates a directory if Path does not exist, as the runtime would.
	Make bool
	// ReadOnly makes the bind mount and its current submounts read-only.
	ReadOnly bool
	// Container and Mount identify the volume mount. Mount is the index among the container's mounts.
	Container string
	Mount     int
}

// MaxVolumeFileBytes is the file size limit of ReadVolumeFile.
const MaxVolumeFileBytes = 1 << 20

// Volumes writes and reads volume content and prepares subPaths.
type Volumes interface {
	// WriteFiles atomically replaces the volume's content with set and returns the volume's path on the host. It cleans up after
	// an interrupted call.
	WriteFiles(ctx context.Context, uid types.UID, set FileSet) (path string, err error)
	// EnsureSubPath returns a host path that stays bound to the subPath even if entries in the volume are renamed later. Each
	// call resolves the subPath again. A missing subPath is created as a directory with the volume's mode; the error is Aborted
	// if that fails or would be outside the volume. An existing subPath outside the volume is FailedPrecondition.
	// PermissionDenied means that the host policy denies the path, or that a path element was replaced by a symlink.
	EnsureSubPath(ctx context.Context, uid types.UID, part SubPath) (path string, err error)
	// ReadVolumeFile returns the content of a regular file in a volume under the pod directory. A missing file is NotFound, a
	// path outside the volume is PermissionDenied, and a non-regular or oversized file is FailedPrecondition.
	ReadVolumeFile(ctx context.Context, uid types.UID, file VolumeFile) ([]byte, error)
}

// VolumeFile identifies a file in a volume under the pod directory.
type VolumeFile struct {
	Volume string
	Kind   VolumeKind
	// Path is relative to the volume, without "..".
	Path string
}
