// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package enforce applies the host policy to a node's requests; host/policy defines the rules. It also closes the ways around
// those rules: swapped host paths, checkpoints, unknown CRI fields, and containers that Tombolo did not create.
//
// A Guard is safe for concurrent use.
package enforce
