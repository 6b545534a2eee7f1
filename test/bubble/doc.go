// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package bubble runs tests in the bubbles of testing/synctest without crashing the race detector.
//
// Go 1.26 gives all timers of a bubble one context of the race detector, which only one thread may use at a time. But a timer that is due
// when it is set or read fires on the thread that does so. Two of them at once end the process with SIGSEGV or "ThreadSanitizer: CHECK failed"
// (https://go.dev/issue/78156). So with that version and the race detector, the process has one processor while a bubble exists. That gives fewer
// interleavings, but the detector looks at what orders two accesses, not at whether they overlap. Go 1.27 has a context for each processor and needs none of this.
//
// It must not know anything of Tombolo.
//
// # Concurrency
//
// Parallel tests may have bubbles at the same time.
package bubble
