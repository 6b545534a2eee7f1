// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package rawio reads and writes stream sockets with system calls that the Go scheduler does not see. An ordinary system call wakes
// the runtime's monitor thread, which then polls every 20 µs and hands processors to other threads. The calls of this package never block,
// so they need no such handoff. The package exists only on Linux.
package rawio
