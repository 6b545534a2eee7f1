// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package e2e has the end-to-end suites, one in each directory. They test Tombolo as its users see it: with a real control plane, a real
// containerd on each host, the tombolo binary and kubectl. Package framework has their helpers and the list of suites.
//
// The tests must not depend on the product's internals. They observe the API, kubectl's output, CRI on the host, files that pods write into
// hostPath volumes, /metrics and user-facing log lines.
//
// Several tests and suites run at the same time, so a test waits for a condition, and asserts at most a lower limit on elapsed
// time. An upper limit belongs in timing, failover or load, each of which runs alone, and counts only Tombolo's part.
package e2e
