// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"errors"
	"slices"
	"time"

	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

const (
	// The tunnel checks its connections every busyPeriod while data is unacknowledged, and every idlePeriod otherwise.
	busyPeriod = 100 * time.Millisecond
	idlePeriod = time.Second

	// The dialing end probes the link after receiving nothing for activeSilence (with recent pod traffic) or idleSilence (without), because
	// only that end can replace a dead connection. The node polls its host every 5 s, so activeSilence costs one probe per poll, and
	// idleSilence none.
	activeSilence = 2600 * time.Millisecond
	idleSilence   = 6 * time.Second
	// activeFor is how long a tunnel counts as active after its last pod traffic. An active tunnel probes its connections more often.
	activeFor = 5 * time.Minute

	// A transfer's slow start has ended after slowStartRounds round trips, or will at the main connection's window soon after slowStartBytes.
	slowStartRounds = 12
	slowStartBytes  = 1 << 20

	// minPacketLanes is the number of lanes for a single transfer of packets that has a backlog. With one, it would be slower than plain
	// TCP, because a loss in either direction stops its own TCP for a round trip.
	minPacketLanes = 2

	// laneIdleTimeout is how long a lane (additional connection) stays open without traffic, so that an idle link has one connection.
	laneIdleTimeout = 30 * time.Second
	// laneGrace is how long a lane (additional connection) stays open after it has stalled or the main connection was lost. Lanes must then
	// close, because the host admits a node only on the main connection, and because a lane would block the reconnect on a network that
	// allows only one connection.
	laneGrace = 5 * time.Second
	// listenerGrace is how long the listening end keeps its additional connections after losing the main one. It exceeds laneGrace because
	// the dialing end may not have seen the connection close, and takes about 15 s to time it out.
	listenerGrace = 25 * time.Second
)

var errLaneUnused = errors.New("the lane is idle, stalled or without a main carrier")

// supervise periodically checks the tunnel's connections and fencing until the tunnel closes.
func (r *Resumable) supervise() {
	timer := r.opts.Clock.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-timer.C():
		case <-r.changed:
		case <-r.ctx.Done():
			return
		}
		if r.opts.Fenced != nil && r.opts.Fenced() {
			r.End(errFenced)
		}
		timer.Reset(r.check())
	}
}

// resumeBusyChecks wakes the supervise loop from its idle interval, so that it checks the connections every busyPeriod again.
func (r *Resumable) resumeBusyChecks() {
	if r.checksIdle {
		r.checksIdle = false
		wakeup.Send(r.changed)
	}
}

// check enforces the tunnel's timeout, detects stalled connections, and opens or closes additional ones. It returns the time until the next
// check.
func (r *Resumable) check() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.opts.Clock.Now()
	if r.main == nil && now.Sub(r.lastData()) >= r.opts.Timeout {
		r.End(errTimedOut)
	}
	r.findStalls(now)
	r.closeLanes(now)
	usable, bytes := r.pendingBulk()
	r.path.hasPackets = len(r.out.queues) > 0
	if r.keepsSlowStart(usable, bytes, now) {
		usable = 0
	} else if usable == 1 && r.path.hasPackets {
		usable = minPacketLanes
	}
	r.path.update(usable, bytes, now)
	r.dialer.forgetPeerDemand(now)
	r.wakeWriters()
	period := idlePeriod
	if r.opts.Hub.Dials() && (r.main != nil || r.resumptionOverdue(now)) {
		period = min(period, r.probeIfSilent(now))
		r.dialLanes(now)
	}
	r.checksIdle = !slices.ContainsFunc(r.carriers(), func(c *carrier) bool { return len(c.inFlight) > 0 })
	if !r.checksIdle {
		return busyPeriod
	}
	return period
}

// lastData returns when the tunnel or its link last received anything.
func (r *Resumable) lastData() time.Time {
	last := r.receivedAt
	for _, c := range r.carriers() {
		last = latest(last, c.lastData())
	}
	return last
}

// findStalls marks the connections whose acknowledgments are overdue as stalled. If it finds any, it probes the others, because the same
// outage probably affects them.
func (r *Resumable) findStalls(now time.Time) {
	found := false
	for _, c := range r.carriers() {
		if c.responsive() && c.overdue(now) {
			c.stall(&r.outgoing, now)
			found = true
		}
	}
	if found {
		r.probeAll()
	}
}

// resumptionOverdue reports whether the link has reconnected, but the node's RPC has not arrived to resume the tunnel. The new connection has
// then probably died too, which takes the link about 15 s to detect.
func (r *Resumable) resumptionOverdue(now time.Time) bool {
	connectedAt := r.opts.Hub.ConnectedAt()
	awaited := r.main == nil && r.credentials != nil && now.Sub(r.mainLostAt) < listenerGrace
	return awaited && connectedAt.After(r.mainLostAt) && now.Sub(connectedAt) >= minStallTime
}

func (r *Resumable) allowsLanes(now time.Time) bool {
	grace := listenerGrace
	if r.opts.Hub.Dials() && !r.resumptionOverdue(now) {
		grace = laneGrace
	}
	return r.main != nil || now.Sub(r.mainLostAt) < grace
}

// closeLanes closes the additional connections that are idle, have stalled for too long, or have outlived the main connection by the grace
// period.
func (r *Resumable) closeLanes(now time.Time) {
	for _, c := range slices.Clone(r.lanes) {
		idle := now.Sub(c.usedAt) >= laneIdleTimeout
		// While the main connection is down or stalled, this connection is its failover, so probes alone keep it open.
		if !r.main.responsive() {
			idle = now.Sub(c.receivedAt) >= laneIdleTimeout
		}
		if idle || !r.allowsLanes(now) || !c.responsive() && now.Sub(c.stalledAt) >= laneGrace {
			r.remove(c, errLaneUnused)
		}
	}
}

// pendingBulk returns the number of connections that the queued or unacknowledged bulk data can use, and the size of that data.
func (r *Resumable) pendingBulk() (usable, bytes int) {
	sizes := map[uint64]int{}
	bytes = r.outgoing.bulk(sizes)
	for _, p := range r.out.pods {
		for _, f := range p.ready[:min(len(p.ready), maxLanes)] {
			sizes[f.id] += f.queued
			bytes += f.queued
		}
		for _, q := range p.queues[:min(len(p.queues), maxLanes)] {
			sizes[q.connection] += q.bytes
			bytes += q.bytes
		}
	}
	backlog := len(r.out.pods) > 0
	for _, size := range sizes {
		usable += lanesFor(size, backlog)
	}
	return usable, bytes
}

// keepsSlowStart reports whether a single transfer of packets should stay on the main connection for now. A new lane is slower at first,
// and that delay would end the slow start of the transfer's own TCP, which then takes many seconds to reach a fast path's rate.
func (r *Resumable) keepsSlowStart(usable, bytes int, now time.Time) bool {
	if bytes < minBulk {
		r.bulkSince = now
	}
	ramping := now.Sub(r.bulkSince) < slowStartRounds*r.path.roundTrip() && bytes < slowStartBytes
	return ramping && usable == 1 && len(r.lanes) == 0 && r.HasConnections()
}

// probeIfSilent probes all responsive connections if nothing has arrived for too long, and returns the time until the next probe is due.
func (r *Resumable) probeIfSilent(now time.Time) time.Duration {
	limit := idleSilence
	if now.Sub(r.activeAt) < activeFor {
		limit = activeSilence
	}
	last := r.lastData()
	if r.main.responsive() {
		last = r.main.lastData()
	}
	if left := limit - now.Sub(last); left > 0 {
		return left
	}
	r.probeAll()
	return limit
}
