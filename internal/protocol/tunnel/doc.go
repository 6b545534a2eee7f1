// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package tunnel multiplexes TCP and UDP flows over one stream (Session), or over a changing set of connections (Resumable).
//
// Each TCP flow has its own credit, so a stalled reader blocks no other flow. A window starts small and grows out of a budget
// that all flows share, and an idle sender returns its credit. This bounds memory at thousands of flows; yamux needs 256 KiB per
// flow, and smux has neither a reset nor a bound that isolates stalled flows. The writer serves pods in turn, and sends control
// frames and small writes first.
//
// Each direction, each source address and DNS have a share of the flows, so that none can block the others. At its limit, a TCP flow is
// rejected, and a UDP flow replaces the oldest unanswered one.
//
// # Resumption
//
// A Resumable sends numbered frames in segments, which each carrier acknowledges by count. A carrier with a segment in flight that
// receives nothing for three round trips has stalled: its frames are repeated on the others, and it takes no more until it responds.
// If no carrier is responsive, the end that dials opens a lane. That end also probes a silent link, because it may have nothing to send.
//
// The sender keeps at most Limits.Replay, and acknowledgments are not frames, so they pass a full replay buffer. The frames that the
// receiver holds out of order lie within their flows' windows, and the protocol's span limits a peer that ignores those.
//
// An end that stops sends a goodbye. A killed process is indistinguishable from an outage until its successor responds.
//
// The package must not know about Services or the kernel's packet path.
//
// # Draining
//
// A process that stops first drains its TCP flows (Drainer). It rejects new ones with REASON_LINK_DOWN, so a peer needs no new message.
// The bytes of a flow do not show where a request ends: TLS and HTTP/2 servers also send data before their response. A flow is
// therefore active until it has been silent for 2 to 3 s, and a keep-alive connection in constant use is reset like a long-lived one.
//
// # Limits
//
// docs/network.md has the numbers of flows. A source also gets at most seven eighths of the flows that the others have left. At each end:
//
//   - TCP flows share 32 MiB of buffers, plus 16 KiB per flow, and UDP and DNS share 4 MiB. A TCP flow that sends 8 MiB within a second
//     gets larger buffers until it ends, and these take at most a quarter of the shared memory. Between nodes and gateways, 1 MiB is
//     enough.
//   - The replay buffer holds 8 MiB for TCP and 2 MiB for UDP. Up to 9 MiB of each wait for earlier data.
//   - At most 1,500 TCP flows hold data that is not being read. Beyond that, the pod with the most flows loses its newest stalled ones.
//
// After five minutes without pod traffic, the link is probed less often, so data from the end that does not dial can wait for 8 s after the
// connection was lost.
//
// # Lanes
//
// A path with a round trip of 5 ms or more gets one lane per busy flow, and a lane closes after 30 s without data. Pods take turns on all
// lanes, so a pod's share does not depend on its number of connections. Both ends request BBR congestion control for their sockets.
// A shorter path gets one lane once it carries 16 MiB/s, and sends batches of 256 KiB on it, which saves CPU time.
//
// # Concurrency
//
// A Session is safe for concurrent use. A Flow supports one sender and one receiver at a time, and Close from any goroutine.
// One mutex per Account guards all of its Sessions and flows.
package tunnel
