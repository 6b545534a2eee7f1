// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package volumes sets up emptyDir, hostPath, local and file-based volumes, subPath mounts and pinned host paths.
package volumes
