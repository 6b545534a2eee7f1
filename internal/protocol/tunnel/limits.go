// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"container/list"
	"net/netip"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// Limits bound the resources of one Session, or of all that share an Account.
type Limits struct {
	// Flows limits the open flows of both directions. One direction gets at most seven eighths of them.
	Flows int
	// PodFlows limits the flows of one source address, which also holds at most shareFactor times the flows that remain free.
	PodFlows int
	// DNSFlows, if set, limits the flows to port 53, which then do not count against Flows.
	DNSFlows int
	// Stalled limits the flows that hold data without making progress. Each pins socket buffers. In a shared Account, it also
	// limits the UDP flows that wait for queue space; the others drop datagrams instead.
	Stalled int
	// Budget limits, in bytes, the windows beyond their initial size, the buffers of fast flows and the backlogs of datagrams.
	Budget int
	// Replay limits, in bytes, the frames that a Resumable keeps until its peer has received them. It must stay below maxSpanBytes.
	Replay int
}

// The limits of the tunnels. docs/network.md and doc.go state them.
var (
	StreamLimits = Limits{Flows: 8192, PodFlows: 6272, Stalled: 1500, Budget: 32 << 20, Replay: 8 << 20}
	// DatagramLimits leave room for DNS at an older peer, which rejects any flow beyond 2,048 in total or 1,536 per source.
	DatagramLimits = Limits{Flows: 2048, PodFlows: 1400, DNSFlows: 1024, Stalled: 256, Budget: 4 << 20, Replay: 2 << 20}
	// PeerLimits apply to each connection on a node's peer port. They are smaller because a node has many.
	PeerLimits = Limits{Flows: 8192, PodFlows: 6272, Stalled: 512, Budget: 8 << 20}
	// CallerStreamLimits and CallerDatagramLimits apply to all flows that a gateway or node opens at peer ports together. They fit the
	// chart's memory limit, and leave room for other hosts while one holds all the flows that its link takes.
	CallerStreamLimits   = Limits{Flows: 9216, PodFlows: 6272, Stalled: 512, Budget: 16 << 20}
	CallerDatagramLimits = Limits{Flows: 3072, PodFlows: 2304, Stalled: 128, Budget: 4 << 20}
	// LastHopLimits apply to all flows that a node opens at gateways together, and to all that a gateway accepts.
	LastHopLimits = Limits{Flows: 8192, PodFlows: 6272, DNSFlows: 1024, Stalled: 256, Budget: 16 << 20}
	// ListenerLimits apply to the clients of a node's own ports. These clients share one source address on the way to another host,
	// so none may reach PeerLimits.PodFlows.
	ListenerLimits = Limits{Flows: 8192, PodFlows: 4096, Stalled: 512, Budget: 8 << 20}
)

// LinkLimits returns the limits of the tunnel that carries a protocol between a node and its host.
func LinkLimits(protocol networkpb.Protocol) Limits {
	if protocol == networkpb.Protocol_PROTOCOL_UDP {
		return DatagramLimits
	}
	return StreamLimits
}

const (
	dnsPort = 53
	// shareFactor stops a source at seven eighths of the flows that the other sources have left.
	shareFactor = 7
)

// quota shares a number of flows between the two directions and their sources. A TCP flow beyond its share is rejected, and a UDP
// flow replaces another.
type quota struct {
	limit, sourceLimit int
	own, peer          direction // by the end that opened the flows
}

// direction counts the flows that one end has opened.
type direction struct {
	flows   int
	sources map[netip.Addr]*source
}

// source counts the flows of one address in one direction.
type source struct {
	direction *direction
	flows     int
	// unanswered and answered hold the UDP flows, the longest idle one first.
	unanswered, answered list.List
}

func newQuota(limit, sourceLimit int) quota {
	return quota{limit, sourceLimit, direction{sources: map[netip.Addr]*source{}}, direction{sources: map[netip.Addr]*source{}}}
}

// admit counts a new flow, or returns false.
func (q *quota) admit(f *Flow) bool {
	d, addr := &q.peer, f.Source.Addr()
	if f.own {
		d = &q.own
	}
	src := d.sources[addr]
	if src == nil {
		src = &source{direction: d}
	}
	free := min(q.limit-q.own.flows-q.peer.flows, q.limit-q.limit/8-d.flows)
	if src.flows >= min(q.sourceLimit, shareFactor*free) {
		candidates := d.sources
		if src.flows >= q.sourceLimit {
			candidates = map[netip.Addr]*source{addr: src}
		}
		if f.isStream() || !evict(candidates) {
			return false
		}
	}
	d.sources[addr], f.source = src, src
	d.flows++
	if src.flows++; !f.isStream() {
		f.place = src.unanswered.PushBack(f)
	}
	return true
}

// evict ends the oldest unanswered UDP flow of the source that has the most. If few flows are unanswered, those are requests in flight,
// and the longest idle answered flow ends instead.
func evict(sources map[netip.Addr]*source) bool {
	var unanswered, answered int
	mostUnanswered, mostAnswered := list.New(), list.New()
	for _, src := range sources {
		if unanswered += src.unanswered.Len(); src.unanswered.Len() > mostUnanswered.Len() {
			mostUnanswered = &src.unanswered
		}
		if answered += src.answered.Len(); src.answered.Len() > mostAnswered.Len() {
			mostAnswered = &src.answered
		}
	}
	oldest := mostUnanswered.Front()
	if oldest == nil || 8*unanswered < answered && !flowAt(oldest).isIdle() {
		oldest = mostAnswered.Front()
	}
	// Replacing flows whose frames are still queued would let the queue grow without a bound.
	if oldest == nil || flowAt(oldest).queued > 0 || flowAt(oldest).urgent > 0 {
		return false
	}
	flowAt(oldest).abort(networkpb.Reason_REASON_UNSPECIFIED)
	return true
}

func flowAt(e *list.Element) *Flow { return e.Value.(*Flow) } //nolint:errcheck // the lists hold only flows

// touch records a datagram, which this end sends if sent is set.
func (f *Flow) touch(sent bool) {
	switch src := f.source; {
	case f.place == nil:
	case f.answered:
		src.answered.MoveToBack(f.place)
	case sent == f.own:
		src.unanswered.MoveToBack(f.place)
	default:
		src.unanswered.Remove(f.place)
		f.answered, f.place = true, src.answered.PushBack(f)
	}
}

// leaveQuota reverses admit. It is idempotent.
func (f *Flow) leaveQuota() {
	src := f.source
	if src == nil {
		return
	}
	if f.place != nil { // Remove ignores an element of another list
		src.unanswered.Remove(f.place)
		src.answered.Remove(f.place)
	}
	f.source, f.place = nil, nil
	src.direction.flows--
	if src.flows--; src.flows == 0 {
		delete(src.direction.sources, f.Source.Addr())
	}
}
