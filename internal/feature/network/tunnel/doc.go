// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package tunnel multiplexes TCP and UDP flows over one gRPC stream.
//
// Each TCP flow has its own credit, so a stalled reader blocks no other flow. A window starts small and grows out of a budget
// that all flows share, and an idle sender returns its credit. This bounds memory at thousands of flows; yamux needs 256 KiB per
// flow, and smux has neither a reset nor a bound that isolates stalled flows. The writer serves pods in turn, and sends control
// frames and small writes first.
//
// Each direction, each source address and DNS have a share of the flows, so that none can block the others. At its limit, a TCP flow is
// rejected, and a UDP flow replaces the oldest unanswered one.
//
// The package must not know about Services or the kernel's packet path.
//
// # Concurrency
//
// A Session is safe for concurrent use. A Flow supports one sender and one receiver at a time, and Close from any goroutine.
// One mutex per Account guards all of its Sessions and flows.
package tunnel
