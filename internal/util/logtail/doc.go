// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package logtail keeps the end of a process's log in memory.
package logtail
