// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pool tests how hosts join and leave a pool, and how a pool keeps its state.
package pool
