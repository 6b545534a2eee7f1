// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package poll lets a test wait for a condition. It depends only on the standard library, so every test may import it.
package poll
