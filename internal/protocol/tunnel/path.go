// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import "time"

const (
	// maxLanes limits the lanes of a Resumable.
	maxLanes = 32
	// lanRoundTrip is the round trip below which one connection recovers from losses fast enough, and saves CPU time.
	lanRoundTrip = 5 * time.Millisecond
	// fastRate is the rate, in bytes per second, from which a LAN gets one lane. Without gRPC, and in batches that would delay the node's
	// calls on the main connection, the data takes less CPU time.
	fastRate = 16 << 20
	// minBulk is the amount of pending bulk data that justifies a lane.
	minBulk = 32 << 10
	// laneShare is the least data per round trip for each lane. More connections on a slow path would only cause losses.
	laneShare = 5 << 10
	// jitterAllowance covers the delays that do not grow with the round trip.
	jitterAllowance = 100 * time.Millisecond
	// pathMemory is how long a round trip and a demand count.
	pathMemory = 10 * time.Second
)

// path estimates the network path from the acknowledgments of all carriers, and decides how many lanes the sender can use.
type path struct {
	// fastest is the shortest round trip since the main connection was replaced, or zero before the first.
	fastest time.Duration
	// current and previous are the shortest round trips since periodStart, and in the pathMemory before it.
	current, previous time.Duration
	periodStart       time.Time

	// delivered counts the bytes since measuredAt. rate is in bytes per second.
	delivered  int
	measuredAt time.Time
	rate       float64

	// lanes is the highest demand, which was last reached at lanesAt.
	lanes, lastDemand int
	lanesAt           time.Time
}

// sample records the time from sending a segment until its acknowledgment.
func (p *path) sample(took time.Duration, now time.Time) {
	took = max(took, time.Microsecond)
	switch {
	case p.fastest == 0:
		p.fastest, p.current, p.previous, p.periodStart = took, took, took, now
	case now.Sub(p.periodStart) >= pathMemory:
		p.current, p.previous, p.periodStart = took, p.current, now
	}
	p.fastest, p.current = min(p.fastest, took), min(p.current, took)
}

// roundTrip returns the recent round trip without the carriers' own queues.
func (p *path) roundTrip() time.Duration { return min(p.current, p.previous) }

// isLAN reports whether the round trip is known to be short.
func (p *path) isLAN() bool { return p.fastest > 0 && p.fastest < lanRoundTrip }

// isFastLAN reports whether CPU time matters more than the size of a batch.
func (p *path) isFastLAN() bool { return p.isLAN() && p.rate >= fastRate }

// deliveryTime returns the time in which a carrier should deliver its window. A single carrier gets enough for a retransmission. Many
// share that allowance, because together they would overflow the path's queue, and the node's calls would lose packets there.
func (p *path) deliveryTime() time.Duration {
	roundTrip := p.roundTrip()
	return roundTrip*3/2 + (roundTrip/2+jitterAllowance)/time.Duration(max(p.lanes, 1))
}

// update takes the number of flows with pending bulk data, and that data's size. The tunnel uses one lane per such flow, so it gets
// the share of the path that the flows would get as plain TCP connections.
func (p *path) update(flows, bytes int, now time.Time) {
	if elapsed := now.Sub(p.measuredAt); elapsed >= busyPeriod/2 {
		p.rate += (float64(p.delivered)/elapsed.Seconds() - p.rate) / 2
		p.delivered, p.measuredAt = 0, now
	}
	demand := 0
	switch {
	case p.isFastLAN():
		demand = 1
	case p.fastest >= lanRoundTrip && bytes >= minBulk:
		demand = min(flows, 1+int(p.rate*p.roundTrip().Seconds())/laneShare, maxLanes)
	}
	sustained := min(demand, p.lastDemand) // a single burst ends before its lane is up
	p.lastDemand = demand
	if sustained >= p.lanes || now.Sub(p.lanesAt) >= pathMemory {
		p.lanes, p.lanesAt = sustained, now
	}
}
