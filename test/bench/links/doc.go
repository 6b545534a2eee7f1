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
// # Concurrency
//
// One call is in flight at a time, together with at most one stream or one set of flows. A relay has two goroutines per connection.
package main
