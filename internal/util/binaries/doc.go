// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package binaries finds the binary that a host of a given architecture needs, and caches its checksum.
//
// # Concurrency
//
// A Finder is safe for concurrent use.
package binaries
