// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package stats implements StatsService: the storage usage of pods, and the cgroup and network counters that CRI lacks.
//
// A Service works only during a request; the node caches the results. It is safe for concurrent use and takes no pod locks.
package stats
