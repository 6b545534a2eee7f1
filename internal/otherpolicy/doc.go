// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package otherpolicy finds the network policies that Tombolo does not evaluate: those of Calico and Cilium, and the Admin policies.
//
// It reads only their metadata, and so assumes that a policy selects every pod in its scope. A kind that may not be read counts as absent.
//
// # Concurrency
//
// A Watch is safe for concurrent use.
package otherpolicy
