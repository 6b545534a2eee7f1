// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package containermap stores per-container state in memory.
//
// The kubelet has no counterpart to this package.
package containermap
