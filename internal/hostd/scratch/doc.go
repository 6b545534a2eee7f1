// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package scratch puts the pod directories on a disk that the machine's owner mounts, and that a stop of the machine may erase. The host's
// identity stays in the root directory.
//
// The disk gets two directories, which are created again after an erasure: tombolo-pods is bind-mounted on the root directory's "pods", and
// tombolo-containerd is the root of Tombolo's own containerd. The host reports containerd as down until the disk is mounted, so that no pod
// starts on the boot disk.
package scratch
