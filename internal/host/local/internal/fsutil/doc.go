// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package fsutil has file helpers that are safe to use on directories that a pod can modify.
//
// The functions are safe for concurrent use. A Walker performs one walk at a time.
package fsutil
