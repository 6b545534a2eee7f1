// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"errors"
	"slices"
	"time"
)

const (
	// busyPeriod is the time between two checks of the carriers while segments are in flight, and restPeriod at other times.
	busyPeriod = 100 * time.Millisecond
	restPeriod = time.Second

	// The end that dials probes a link on which nothing arrives, because the other end cannot replace a dead connection. The node
	// polls every 5 s, so activeSilence costs one probe per poll, and idleSilence none.
	activeSilence = 2600 * time.Millisecond
	idleSilence   = 6 * time.Second
	// activeFor is how long after the last frame of a flow activeSilence applies.
	activeFor = 5 * time.Minute

	// laneIdleTimeout closes a lane without frames, so that an idle link has one connection.
	laneIdleTimeout = 30 * time.Second
	// laneGrace is how long a lane may be stalled, and how long it outlives the main carrier. The host admits a node only on the main
	// connection, and a path that allows a single connection must have room for that one.
	laneGrace = 5 * time.Second
	// listenerGrace replaces laneGrace for a missing main carrier at the end that listens. The other end may not have seen the
	// connection close, and takes about 15 s to give it up.
	listenerGrace = 25 * time.Second
)

var errLaneUnused = errors.New("the lane is idle, stalled or without a main carrier")

// supervise checks the carriers until the tunnel ends.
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

// endRest makes supervise return to busyPeriod.
func (r *Resumable) endRest() {
	if r.resting {
		r.resting = false
		notify(r.changed)
	}
}

// check does the periodic work, and returns the time until the next check.
func (r *Resumable) check() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.opts.Clock.Now()
	if r.main == nil && now.Sub(r.lastData()) >= r.opts.Timeout {
		r.End(errTimedOut)
	}
	r.findStalls(now)
	r.closeLanes(now)
	flows, bytes := r.pendingBulk()
	r.path.update(flows, bytes, now)
	r.dialer.forgetPeerDemand(now)
	r.wakeWriters()
	period := restPeriod
	if r.opts.Hub.Dials() && r.main != nil {
		period = min(period, r.probeIfSilent(now))
		r.dialLanes(now)
	}
	r.resting = !slices.ContainsFunc(r.carriers(), func(c *carrier) bool { return len(c.inFlight) > 0 })
	if !r.resting {
		return busyPeriod
	}
	return period
}

// lastData returns when the tunnel or its link last received anything.
func (r *Resumable) lastData() time.Time {
	last := r.heardAt
	for _, c := range r.carriers() {
		last = latest(last, c.lastData())
	}
	return last
}

// findStalls marks the carriers whose acknowledgments are overdue. It then probes the others, which probably share their fate.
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

func (r *Resumable) allowsLanes(now time.Time) bool {
	grace := listenerGrace
	if r.opts.Hub.Dials() {
		grace = laneGrace
	}
	return r.main != nil || now.Sub(r.mainLostAt) < grace
}

// closeLanes removes the lanes that are of no use.
func (r *Resumable) closeLanes(now time.Time) {
	for _, c := range slices.Clone(r.lanes) {
		idle := now.Sub(c.usedAt) >= laneIdleTimeout
		if !r.main.responsive() { // the lane replaces the main carrier for as long as the peer probes it
			idle = now.Sub(c.heardAt) >= laneIdleTimeout
		}
		if idle || !r.allowsLanes(now) || !c.responsive() && now.Sub(c.stalledAt) >= laneGrace {
			r.remove(c, errLaneUnused)
		}
	}
}

// pendingBulk returns the number of flows with queued or unacknowledged bulk data, and the size of that data.
func (r *Resumable) pendingBulk() (flows, bytes int) {
	ids := map[uint64]struct{}{}
	bytes = r.outgoing.bulk(ids)
	for _, p := range r.out.pods {
		for _, f := range p.ready[:min(len(p.ready), maxLanes)] {
			ids[f.id] = struct{}{}
			bytes += f.queued
		}
	}
	return len(ids), bytes
}

// probeIfSilent probes the carriers if the link has been silent for too long, and returns the time until that is due again.
func (r *Resumable) probeIfSilent(now time.Time) time.Duration {
	limit := idleSilence
	if now.Sub(r.activeAt) < activeFor {
		limit = activeSilence
	}
	last := r.main.lastData()
	if !r.main.responsive() {
		last = r.lastData()
	}
	if left := limit - now.Sub(last); left > 0 {
		return left
	}
	r.probeAll()
	return limit
}
