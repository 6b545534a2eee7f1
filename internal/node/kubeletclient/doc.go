// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package kubeletclient implements the logs, exec, attach, port-forward, stats and metrics methods of a virtual-kubelet provider
// as requests to the node's own kubelet API, so that both ways of running a node share one implementation. The requests travel
// over in-memory connections, which no other process can reach.
//
// # Concurrency
//
// A Client is safe for concurrent use. Its calls block until Serve runs, and fail once Serve has returned.
package kubeletclient
