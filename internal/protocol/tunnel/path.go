// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import "time"

const (
	// maxLanes limits the additional connections (lanes) of one tunnel.
	maxLanes = 32
	// lanRoundTrip is the RTT below which a path counts as a LAN. There, a single connection recovers from packet loss fast enough, and
	// uses less CPU time than several.
	lanRoundTrip = 5 * time.Millisecond
	// fastRate is the throughput, in bytes per second, from which a tunnel on a LAN moves bulk data to one additional connection. That
	// saves CPU time, because it avoids gRPC and allows large batches, which would delay the node's RPCs on the main connection.
	fastRate = 16 << 20
	// busySegmentRate is the number of segments per second from which a LAN also gets a lane, which costs less CPU time than an RPC.
	busySegmentRate = 300
	// minBulk is the number of pending bytes of bulk data that justifies an additional connection.
	minBulk = 32 << 10
	// laneShare is the bandwidth-delay product that each additional connection requires. More connections on a slow path would only cause
	// packet loss.
	laneShare = 5 << 10
	// jitterAllowance is the slack in the sizing of send windows for delays that do not grow with the RTT.
	jitterAllowance = 100 * time.Millisecond
	// estimateTTL is how long an RTT sample and an estimate of the number of needed connections stay valid.
	estimateTTL = 10 * time.Second
)

// path estimates the network's RTT and throughput from the acknowledgments on all of a tunnel's connections, and decides how many
// additional connections (lanes) the sender can use.
type path struct {
	// fastest is the minimum RTT since the main connection was last replaced, or zero before the first sample.
	fastest time.Duration
	// current is the minimum RTT of the sampling period that began at periodStart, and previous that of the period before.
	current, previous time.Duration
	periodStart       time.Time

	// delivered counts the bytes acknowledged since measuredAt. rate is the smoothed throughput in bytes per second.
	delivered  int
	measuredAt time.Time
	rate       float64
	// segments and segmentRate are the same for the number of segments.
	segments    int
	segmentRate float64

	// lanes is the number of additional connections that the sender wants. It is the recent peak of the demand, last reached at lanesAt.
	lanes, lastDemand int
	lanesAt           time.Time
	// hasPackets is set while packets wait to be sent.
	hasPackets bool
}

// sample records the time from sending a segment until its acknowledgment.
func (p *path) sample(took time.Duration, now time.Time) {
	took = max(took, time.Microsecond)
	switch {
	case p.fastest == 0:
		p.fastest, p.current, p.previous, p.periodStart = took, took, took, now
	case now.Sub(p.periodStart) >= estimateTTL:
		p.current, p.previous, p.periodStart = took, p.current, now
	}
	p.fastest, p.current = min(p.fastest, took), min(p.current, took)
}

// roundTrip returns the recent minimum RTT, which excludes the queueing delay that the tunnel itself causes.
func (p *path) roundTrip() time.Duration { return min(p.current, p.previous) }

// isLAN reports whether the round trip is known to be short.
func (p *path) isLAN() bool { return p.fastest > 0 && p.fastest < lanRoundTrip }

// isFastLAN reports whether the path has a low RTT and a high throughput. Large batches then save CPU time and add little latency.
func (p *path) isFastLAN() bool { return p.isLAN() && p.rate >= fastRate }

// deliveryTime returns the target time for a connection to deliver one send window: 1.5 RTTs plus slack for a retransmission. Parallel
// connections split the slack, because together they would overflow the bottleneck's queue, and the node's RPCs would lose packets there.
func (p *path) deliveryTime() time.Duration {
	roundTrip := p.roundTrip()
	return roundTrip*3/2 + (roundTrip/2+jitterAllowance)/time.Duration(max(p.lanes, 1))
}

// minWindow returns the least send window of a connection. Packets need no more than twice a lane's part of the path, and the rest would
// only make them wait behind a slow lane.
func (p *path) minWindow() int {
	if !p.hasPackets || p.lanes <= minPacketLanes {
		return minCarrierWindow
	}
	return min(max(int(2*p.rate*p.roundTrip().Seconds())/p.lanes, minPacketWindow), minCarrierWindow)
}

// lanesFor returns how many connections a flow with size bytes of pending bulk data can use. A flow normally gets one, so the tunnel gets
// the bandwidth that the flows would get as plain TCP connections. A response of two frames gets two, because its frames are sent
// separately, and would otherwise wait behind the lost packets of other flows. That does not apply while the tunnel has a backlog of
// unsent data, which would fill the extra connections and take bandwidth from the path's other users.
func lanesFor(size int, backlog bool) int {
	twoFrames := size > chunkBytes+smallFrame && size < 2*chunkBytes
	if twoFrames && !backlog {
		return 2
	}
	return 1
}

// update recomputes the throughput and the wanted number of connections, given how many the pending bulk data can use and that data's size.
func (p *path) update(usable, bytes int, now time.Time) {
	if elapsed := now.Sub(p.measuredAt); elapsed >= busyPeriod/2 {
		p.rate += (float64(p.delivered)/elapsed.Seconds() - p.rate) / 2
		p.segmentRate += (float64(p.segments)/elapsed.Seconds() - p.segmentRate) / 2
		p.delivered, p.segments, p.measuredAt = 0, 0, now
	}
	demand := 0
	switch {
	case p.isFastLAN(), p.isLAN() && p.segmentRate >= busySegmentRate:
		demand = 1
	case p.fastest >= lanRoundTrip && bytes >= minBulk:
		demand = min(usable, 1+int(p.rate*p.roundTrip().Seconds())/laneShare, maxLanes)
	}
	// The demand must last for two updates, because a single burst would be over before a new connection is established.
	sustained := min(demand, p.lastDemand)
	p.lastDemand = demand
	if sustained >= p.lanes || now.Sub(p.lanesAt) >= estimateTTL {
		p.lanes, p.lanesAt = sustained, now
	}
}
