// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package oomlog finds the kills of the kernel's global OOM killer in the kernel log. It reads the log on demand and has no
// goroutine. A Reader is safe for concurrent use.
package oomlog
