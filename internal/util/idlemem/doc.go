// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package idlemem returns the free heap to the kernel while a process is idle. The Go runtime would keep those pages for reuse.
//
// # Concurrency
//
// A release affects the whole process, which may keep running meanwhile. Call Start once per process.
package idlemem
