// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command gateway measures the throughput and latency of connections from an ordinary node to a pod on a Tombolo host, as ratios to a
// direct route. It needs root, and it asserts nothing.
//
// A client on the kubelet node of a testbed reaches one pod in two ways: at the pod's IP, through tombolo gateway, tombolo node and tombolo
// host; and at the pod's hostPort, which only the kernel forwards. The two paths take turns in each round. This binary is also the client
// and the pod's server, so it must be built without cgo.
//
// A round takes the median of 200 one-byte echoes, or transfers data on one flow for 2 seconds.
//
// # Concurrency
//
// The client uses one connection at a time. The server has one goroutine per connection.
package main
