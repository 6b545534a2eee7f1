// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command links measures head-of-line blocking on the single multiplexed connection: the latency of small calls while a log stream or a
// port-forward saturates the link, compared with the idle link. The link is shaped like a WAN: it has a rate, a delay, and a router that
// buffers some bytes before it blocks the sender.
//
// Both ends are product code that serves synthetic data. They run in one process, except with ssh://, where the node re-executes this
// binary through the OpenSSH server, whose buffers dominate the result. No ratio makes the command fail.
//
// With -pod-network, the load is a pod's traffic to a Service, through the real CNI plugin, network agent, tunnels and dialer. Each link
// then runs in new network, mount and PID namespaces.
//
// # Method
//
// An in-process relay shapes the link to 100 Mbit/s and 10 ms one way (-rate, -delay), and a stream sends up to 10 GB (-gigabytes). The
// target for the ratio of the 99th percentiles is at most 2, which needs idle CPUs. With -pod-network, the tunnels have no lanes:
//
//   - Call latency is the 99th percentile of 100 CRI Version calls while the flows are open. A stalled flow's pod reads nothing, and the
//     calls start once every sender is blocked.
//   - One flow is the bytes received in 2 seconds, as a ratio to a plain TCP connection through a relay of the same shape.
//   - Round trips are the median of 20 samples, divided by the median time of a one-byte echo on an open connection. A new connection's
//     extra round trips exclude the echo itself.
//
// A new connection takes one extra round trip. An uncached DNS response takes one round trip, and a cached one none.
//
// # Concurrency
//
// One call is in flight at a time, together with at most one stream or one set of flows. A relay has two goroutines per connection.
package main
