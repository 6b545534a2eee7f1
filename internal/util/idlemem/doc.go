// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package idlemem returns memory to the kernel while a process is idle.
//
// The Go runtime keeps free heap pages for reuse, and every page of the binary stays mapped once it was touched, although most are
// needed only at startup. A release frees the former and unmaps the latter. The binary's pages stay in the page cache until the
// kernel reclaims them, so the next use costs a minor page fault.
//
// # Concurrency
//
// A release affects the whole process, which may keep running meanwhile. Call Start once per process.
package idlemem
