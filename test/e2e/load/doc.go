// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package load has the tests that take all CPUs, some of them with a limit on recovery. It runs alone, one test at a time.
package load
