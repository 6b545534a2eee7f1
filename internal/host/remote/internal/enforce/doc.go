// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package enforce applies the host policy to a node's requests; host/policy defines the rules. It also closes the ways around
// those rules: swapped host paths, checkpoints, unknown CRI fields, containers and images that Tombolo did not create, and probes
// and hooks that target the host's network.
//
// Guard and Targets are safe for concurrent use.
package enforce
