// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package probe runs single attempts of HTTP, TCP and gRPC probes, and HTTP lifecycle hooks, from the local machine. Result
// messages match the kubelet's exactly, because users and tests match on them.
//
// The package is stateless and must not depend on pods, containers, thresholds or periods.
//
// # Concurrency
//
// All functions are safe for concurrent use. On return, their connections are closed and library goroutines are exiting.
package probe
