// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package engine requests the mounts of nfs volumes from the host. Client is safe for concurrent use.
package engine
