// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package lookup makes filesystem lookups cancelable. A system call on a hung filesystem, such as an NFS mount whose server is
// down, may never return and blocks an OS thread meanwhile. Identical lookups therefore share one call, so that retries do not
// exhaust the process's threads.
//
// # Concurrency
//
// All functions are safe for concurrent use. Each lookup runs in its own goroutine, which exits when the system call returns.
package lookup
