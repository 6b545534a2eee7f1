// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package poll lets a test wait for a condition. It depends only on the standard library, so every test may import it.
//
// The pause between two checks grows with the wait. A test whose check also advances a fake clock, or keeps a flow busy, needs a fixed
// rate, and has its own loop.
package poll
