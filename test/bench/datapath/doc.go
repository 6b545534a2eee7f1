// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command datapath measures the traffic of a pod on a Tombolo host, as ratios to a reference in the same run. It needs root, HAProxy and
// nft, and it asserts nothing. docs/performance.md describes the method.
//
// The cluster is that of the network conformance group. This binary is also the pods' server and client, so it must be built without cgo.
//
// # Concurrency
//
// One client runs at a time. The two paths of a measurement take turns in each round.
package main
