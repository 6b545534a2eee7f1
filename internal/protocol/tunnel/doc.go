// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package tunnel multiplexes TCP and UDP flows over one stream (Session), or over a changing set of connections (Resumable).
//
// Each TCP flow has its own credit, so a stalled reader blocks no other flow. A window starts small and grows out of a budget that all
// flows share, and an idle sender returns its credit. This bounds memory at thousands of flows; yamux needs 256 KiB per flow, and smux has
// neither a reset nor a bound that isolates stalled flows. A gRPC stream per flow would not work, because only the node can open streams.
// The writer serves pods in turn, and sends control frames and small writes first.
//
// Each direction, each source address and DNS have a share of the flows, so that none can block the others. At its limit, a TCP flow is
// rejected, and a UDP flow replaces the oldest unanswered one.
//
// A link has one tunnel for the pods' TCP flows, and one for UDP, ICMP and DNS, so that these do not queue behind bulk TCP. It has a third
// if the host pulls images through it.
//
// # Buffers
//
// The relay reuses only full chunks of networkpb.ChunkBytes. A payload has one owner at a time, and its last owner, the link's codec or the
// socket's writer, recycles it. Shorter payloads are allocated at their size, so the limits count the real memory. The relay and the link's
// socket use package rawio, whose nonblocking system calls bypass the Go scheduler.
//
// # Resumption
//
// A Resumable's carriers are the main carrier, which is a call on the link's connection, and up to maxLanes lanes. The sender numbers each
// frame, sends it in a segment, and keeps it until the carrier that took it has acknowledged it by count. The frames of a carrier that ends
// go to another one, and the receiver drops duplicates. This one mechanism spreads the load and survives a replaced connection. A frame
// waits only for the earlier frames of its flow, so a lost packet delays only the flows in its segment.
//
// A carrier with a segment in flight that receives nothing for three round trips has stalled: its frames are repeated on the others, and it
// takes no more until it responds. If no carrier is responsive, the end that dials opens a lane. That end also probes a silent link,
// because it may have nothing to send. A stalled main connection is bypassed and not closed, because it may only be backing off, and
// kubectl sessions would end with it.
//
// The sender keeps at most Limits.Replay, and acknowledgments are not frames, so they pass a full replay buffer. The frames that the
// receiver holds out of order lie within their flows' windows, and the protocol's span limits a peer that ignores those.
//
// An end that stops sends a goodbye. A killed process is indistinguishable from an outage until its successor responds.
//
// Only the main carrier creates or resumes a tunnel, so the version gate, fencing and the offline gate apply. A lane needs mTLS and the
// tunnel's random key, and outlives the main carrier only by laneGrace, or by listenerGrace at the end that listens. QUIC is no
// alternative, because it would cross neither an ingress nor a CONNECT proxy. A resumable stream below TLS would skip the certificate
// checks on resumption.
//
// The package must not know about Services or the kernel's packet path.
//
// # Draining
//
// A process that stops drains its TCP flows (Drainer) before its context is canceled (package prestop), because the flows need the link and
// a pool's listeners. It rejects new ones with REASON_LINK_DOWN, as in an interruption, so a peer needs no new message. The bytes of a flow
// do not show where a request ends: TLS and HTTP/2 servers also send data before their response. A flow is therefore active until it has
// been silent for 2 to 3 s, and a keep-alive connection in constant use is reset like a long-lived one.
//
// # Limits
//
// docs/network.md has the numbers of flows. A source also gets at most seven eighths of the flows that the others have left. At each end:
//
//   - TCP flows share 32 MiB of buffers, plus 16 KiB per flow, and UDP and DNS share 4 MiB. A TCP flow that sends 8 MiB within a second
//     gets larger buffers until it ends, and these take at most a quarter of the shared memory. Between nodes and gateways, 1 MiB is
//     enough.
//   - A UDP flow queues 32 KiB, and takes up to 1 MiB per direction from the shared memory for a burst. Its socket's buffer shrinks
//     while that queue is full.
//   - The replay buffer holds 8 MiB for TCP and 2 MiB for UDP. Up to 9 MiB of each wait for earlier data.
//   - At most 1,500 TCP flows hold data that is not being read. Beyond that, the pod with the most flows loses its newest stalled ones.
//
// After five minutes without pod traffic, the link is probed less often, so data from the end that does not dial can wait for 8 s after the
// connection was lost.
//
// # Lanes
//
// A path with a round trip of lanRoundTrip or more gets one lane per busy flow, so the tunnel competes as the flows would over plain TCP.
// Small frames stay on the main carrier, which then has no queue. A lane closes after laneIdleTimeout without data. Both ends request BBR
// congestion control for their sockets. A shorter path gets one lane once it carries fastRate, and sends batches of burstBytes on it, which
// saves CPU time.
//
// All carriers serve one scheduler, in which pods take turns, so a pod's share does not depend on its number of connections. Binding flows
// to connections would give a pod with many flows most of the path.
//
// A lane carries no gRPC, because HTTP/2's fixed windows would limit a long path. Each carrier's window follows the measured rate instead.
//
// Lanes also keep the node's calls from queueing behind the pods' data. If a firewall limits the connections per client, the traffic uses
// the lanes that it gets.
//
// # Concurrency
//
// A Session is safe for concurrent use. A Flow supports one sender and one receiver at a time, and Close from any goroutine.
// One mutex per Account guards all of its Sessions and flows.
package tunnel
