// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package suggest finds the name that a misspelled flag, key or value most likely means. It is safe for concurrent use.
package suggest
