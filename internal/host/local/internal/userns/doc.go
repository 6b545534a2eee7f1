// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package userns allocates host ID ranges for pods with user namespaces (hostUsers: false).
//
// An Allocator is safe for concurrent use. It takes the pod's lock and then a mutex that serializes all allocations.
package userns
