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
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

const (
	// maxDials limits the concurrent dials of additional connections for bulk data, because the peer limits unauthenticated connections,
	// and all hosts of a site can share one IP address.
	maxDials        = 4
	laneDialTimeout = 10 * time.Second
	// The bounds of the backoff after a failed dial of an additional connection for bulk data. The network may allow no more connections.
	minDialBackoff = time.Second
	maxDialBackoff = time.Minute
	// failoverPeriod is the interval between dials while all of the tunnel's connections are stalled. The dials overlap, because each can
	// hang.
	failoverPeriod = 1500 * time.Millisecond
	// idleFailoverAfter is how long a tunnel without pod traffic must receive nothing before it also dials a failover connection. That dial
	// detects whether a new node process has replaced a lost one.
	idleFailoverAfter = 30 * time.Second
)

// laneDialer decides when the dialing end of a tunnel opens additional connections (lanes).
type laneDialer struct {
	dialing int
	// peerDemand is the number of additional connections that the peer last requested, and peerDemandAt the time of that request.
	peerDemand   int
	peerDemandAt time.Time
	// delays is the dial backoff. It is nil unless the last dial of a connection for bulk data has failed.
	delays *wait.Backoff
	// retryAt is the earliest time of the next dial for bulk data, and failoverAt that of the next dial to replace a stalled main
	// connection.
	retryAt, failoverAt time.Time
}

// setPeerDemand records how many additional connections the peer requests, and reports whether that number has grown.
func (d *laneDialer) setPeerDemand(count int, now time.Time) (grown bool) {
	grown = count > d.peerDemand
	d.peerDemand, d.peerDemandAt = count, now
	return grown
}

// forgetPeerDemand expires the peer's request for additional connections once the peer has sent nothing for estimateTTL.
func (d *laneDialer) forgetPeerDemand(now time.Time) {
	if now.Sub(d.peerDemandAt) >= estimateTTL {
		d.peerDemand = 0
	}
}

// due returns how many additional connections to dial now, given how many are wanted (demand) and open. failover is true if the tunnel
// needs one because none of its connections is responsive.
func (d *laneDialer) due(demand, open int, failover bool, now time.Time) int {
	if failover {
		if now.Before(d.failoverAt) {
			return 0
		}
		d.failoverAt = now.Add(failoverPeriod)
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
func (d *laneDialer) finished(ok, failover bool, now time.Time) {
	d.dialing--
	switch {
	case ok:
		d.delays, d.retryAt = nil, time.Time{}
	case !failover && !now.Before(d.retryAt):
		if d.delays == nil {
			d.delays = new(backoff.Exponential(minDialBackoff, maxDialBackoff))
		}
		d.retryAt = now.Add(d.delays.Step())
	}
}

// dialLanes starts dialing the additional connections that the tunnel needs for bulk data or for failover.
func (r *Resumable) dialLanes(now time.Time) {
	inUse := len(r.flows) > 0 || r.HasConnections() || now.Sub(r.activeAt) < activeFor
	overdue := now.Sub(r.lastData()) >= idleFailoverAfter
	failover := (inUse || overdue) && !slices.ContainsFunc(r.carriers(), (*carrier).responsive)
	// A stalled connection counts as open until it is closed. Replacing it earlier would add ever more connections to a congested path.
	credentials := *r.credentials
	for range r.dialer.due(r.path.lanes, len(r.lanes), failover, now) {
		r.dialer.dialing++
		r.running.Go(func() { r.dialLane(credentials, failover) })
	}
}

func (r *Resumable) dialLane(credentials lanes.Credentials, failover bool) {
	ctx, cancel := context.WithTimeout(r.ctx, laneDialTimeout)
	defer cancel()
	conn, err := r.opts.Hub.Dial(ctx, credentials)
	switch {
	case err == nil:
		r.AddLane(conn)
	case failover && errors.Is(err, lanes.ErrUnknownTunnel):
		r.End(err) // the peer no longer knows the tunnel, so it has restarted
	case r.ctx.Err() == nil:
		r.opts.Logger.Debug("Failed to open an additional connection for pod traffic", "error", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.dialer.finished(err == nil, failover, r.opts.Clock.Now())
	wakeup.Send(r.changed)
}
