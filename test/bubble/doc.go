// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package bubble runs tests in the bubbles of testing/synctest without crashing the race detector.
//
// Go 1.26 gives all timers of a bubble one race detector context, which only one thread may use at a time. But a timer that is due when it
// is set or read fires on the thread that does so. Two of them at once crash the process with SIGSEGV or "ThreadSanitizer: CHECK failed"
// (https://go.dev/issue/78156). So with that version and the race detector, GOMAXPROCS is 1 while a bubble exists. That gives fewer
// interleavings, but the detector checks the happens-before order of two accesses, not whether they overlap. Go 1.27 has a context for each
// P and needs none of this.
//
// The package must not depend on Tombolo.
//
// # Concurrency
//
// Parallel tests may have bubbles at the same time.
package bubble
