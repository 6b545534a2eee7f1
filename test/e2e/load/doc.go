// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package load has the tests of the pod network under load. Each runs alone, because it takes all CPUs.
package load
