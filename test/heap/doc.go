// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package heap measures the memory of a test's process. A test that uses it must not run in parallel with others.
package heap
