// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package machine monitors the host. Every few seconds it polls the host's facts (capacity, usage and system info) and the
// container runtime's status, and tracks outages of either. The node status controller, the lifecycle engine and the kubelet
// API read the result.
//
// A single failed poll is not an outage: the link is down after 8 seconds without a response, and the runtime after 30, as in
// the kubelet. The package must not know how an outage affects the Node or its pods.
//
// # Concurrency
//
// Monitor.Run owns the polling and all requests, some of which outlast the poll that started them, and waits for them before it
// returns. All other methods are safe for concurrent use and never block. Returned states are shared and must not be modified.
package machine
