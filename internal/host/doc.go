// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host defines the operations on a host that CRI does not cover: machine info, pod directories, volumes, logs,
// exactly-once lifecycle hooks, probes, and connections to the runtime's streaming server. Package host/local implements the
// interfaces on the local machine, host/remote carries them over gRPC, and the lifecycle engine calls them.
//
// This package must not depend on the Kubernetes API beyond its identifiers, and it makes no decisions about pods.
//
// # Concurrency
//
// Implementations are safe for concurrent use. Every method is idempotent, so a caller may retry after a lost response.
package host
