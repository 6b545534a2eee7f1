// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package memlimit derives the Go runtime's memory limit from the process's cgroup. Without that limit, the heap grows to twice its live
// size before a collection, so the kernel can kill a process that needs only half of its container's memory.
package memlimit
