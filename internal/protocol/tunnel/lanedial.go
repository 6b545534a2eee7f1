// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

const (
	// maxDials limits the concurrent dials for bulk data. The peer limits its unauthenticated connections, and a whole site can share
	// one address.
	maxDials        = 4
	laneDialTimeout = 10 * time.Second
	// A failed dial delays the next one for bulk data, because the path may allow no further connection.
	minDialBackoff = time.Second
	maxDialBackoff = time.Minute
	// rescuePeriod is the time between the dials that replace a stalled main carrier. They overlap, because each can hang.
	rescuePeriod = 1500 * time.Millisecond
	// idleRescueAfter is the silence after which a tunnel without traffic dials too, to find the successor of a lost node process.
	idleRescueAfter = 30 * time.Second
)

// laneDialer decides when the end that dials opens lanes.
type laneDialer struct {
	dialing int
	// peerDemand is the number of lanes that the peer could use at peerDemandAt.
	peerDemand   int
	peerDemandAt time.Time
	// delays is nil unless the last dial for bulk data has failed.
	delays *wait.Backoff
	// retryAt is the end of the backoff, and rescueAt the earliest time of the next dial for a stalled main carrier.
	retryAt, rescueAt time.Time
}

// setPeerDemand records how many lanes the peer can use, and reports whether that number has grown.
func (d *laneDialer) setPeerDemand(count int, now time.Time) (grown bool) {
	grown = count > d.peerDemand
	d.peerDemand, d.peerDemandAt = count, now
	return grown
}

// forgetPeerDemand drops the demand of a peer that has stopped sending.
func (d *laneDialer) forgetPeerDemand(now time.Time) {
	if now.Sub(d.peerDemandAt) >= pathMemory {
		d.peerDemand = 0
	}
}

// due returns the number of dials to start. rescue is set if the tunnel needs a lane because no carrier is responsive.
func (d *laneDialer) due(demand, open int, rescue bool, now time.Time) int {
	if rescue {
		if now.Before(d.rescueAt) {
			return 0
		}
		d.rescueAt = now.Add(rescuePeriod)
		return 1
	}
	limit := maxDials
	if d.delays != nil {
		limit = 1
	}
	if now.Before(d.retryAt) {
		return 0
	}
	return max(min(max(demand, d.peerDemand)-open, limit)-d.dialing, 0)
}

// finished records the result of a dial.
func (d *laneDialer) finished(ok, rescue bool, now time.Time) {
	d.dialing--
	switch {
	case ok:
		d.delays, d.retryAt = nil, time.Time{}
	case !rescue && !now.Before(d.retryAt):
		if d.delays == nil {
			d.delays = new(backoff.Exponential(minDialBackoff, maxDialBackoff))
		}
		d.retryAt = now.Add(d.delays.Step())
	}
}

// dialLanes starts the dials that are due.
func (r *Resumable) dialLanes(now time.Time) {
	inUse := len(r.flows) > 0 || now.Sub(r.activeAt) < activeFor
	overdue := now.Sub(r.lastData()) >= idleRescueAfter
	rescue := (inUse || overdue) && !slices.ContainsFunc(r.carriers(), (*carrier).responsive)
	// A stalled lane is replaced only once it is closed, because a congested path would otherwise get ever more connections.
	credentials := *r.credentials
	for range r.dialer.due(r.path.lanes, len(r.lanes), rescue, now) {
		r.dialer.dialing++
		r.running.Go(func() { r.dialLane(credentials, rescue) })
	}
}

func (r *Resumable) dialLane(credentials lanes.Credentials, rescue bool) {
	ctx, cancel := context.WithTimeout(r.ctx, laneDialTimeout)
	defer cancel()
	conn, err := r.opts.Hub.Dial(ctx, credentials)
	switch {
	case err == nil:
		r.AddLane(conn)
	case rescue && errors.Is(err, lanes.ErrUnknownTunnel):
		r.End(err) // the peer has restarted
	case r.ctx.Err() == nil:
		r.opts.Logger.Debug("Failed to open an additional connection for pod traffic", "error", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.dialer.finished(err == nil, rescue, r.opts.Clock.Now())
	notify(r.changed)
}
