// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package volumes sets up emptyDir, hostPath, local and file-based volumes, the mount points of NFS shares, subPath mounts and
// pinned host paths.
//
// A Manager is safe for concurrent use, and takes the pod's lock to change a pod directory. An fsGroup ownership change or an
// NFS mount runs in its own goroutine, which outlives the caller until it finishes or CancelPod or Close cancels it.
package volumes
