// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"math"
	"time"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

const (
	sweepPeriod = time.Second
	// A TCP flow with pending data counts as stalled after more than stalledSweeps sweeps (one per second) without progress.
	stalledSweeps = 2
	// The idle timeouts of UDP flows, in sweeps (one per second). They exceed the conntrack timeouts of a node with kube-proxy: 30 s, or
	// 120 s after a reply.
	udpUnansweredSweeps = 35
	udpIdleSweeps       = 125
)

// sweep is the Session's periodic housekeeping. It returns the unused flow-control credit of idle senders, expires idle UDP flows and stuck
// flushes, limits the stalled flows and sends the metrics report. It returns the flows' periodic callbacks, which the caller runs
// without the mutex.
func (s *Session) sweep() (watches []func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idleSweeps++
	stalled := false
	for _, f := range s.flows {
		f.limitFlush()
		if !f.isLive() {
			continue
		}
		f.idleSweeps++
		if f.watch != nil {
			watches = append(watches, f.watch)
		}
		if !f.isStream() {
			if f.idleSweeps > udpIdleSweeps || !f.answered && f.idleSweeps > udpUnansweredSweeps {
				f.abort(networkpb.Reason_REASON_UNSPECIFIED)
			}
			continue
		}
		if f.holdsData() {
			f.heldSweeps++
		} else {
			f.heldSweeps = 0
		}
		if f.isStalled() {
			stalled, s.account.stalled[f] = true, struct{}{}
		}
		if f.outlastsPeer() {
			s.responsive() // the ping shows the peer that it must not close the tunnel yet
		}
		f.reportProgress()
		f.releaseUnusedCredit()
		f.sent = 0
	}
	if stalled {
		s.account.limitStalled()
	}
	if report := s.opts.Metrics.takeReport(); report != nil {
		s.out.control(&networkpb.Frame{Kind: &networkpb.Frame_Report{Report: report}})
	}
	return watches
}

// reportProgress returns the credit of a reader that lags behind. A quarter of a large window could take it so long that the sender would
// count the flow as stalled, or end its flush.
func (f *Flow) reportProgress() {
	if f.buffered > 0 && f.unreturned > 0 {
		f.resize(f.window)
	}
}

// releaseUnusedCredit returns the credit beyond initialWindow if the flow has sent nothing since the last sweep.
func (f *Flow) releaseUnusedCredit() {
	excess := min(f.credit-initialWindow, math.MaxInt32)
	if excess > 0 && f.err == nil && f.sent == 0 && f.queued == 0 {
		f.credit -= excess
		// The frame that returns unused credit must arrive before any later data. That data could make the receiver shrink its window, and
		// then reject the returned credit as a protocol violation.
		f.session.out.orderedControl(f, &networkpb.Frame{Flow: f.id, Kind: &networkpb.Frame_Release{Release: uint32(excess)}})
	}
}
