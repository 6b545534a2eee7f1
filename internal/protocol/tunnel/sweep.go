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
	// A TCP flow with pending data is stalled after stalledSweeps without progress.
	stalledSweeps = 2
	// An idle UDP flow outlasts the conntrack entry of a kube-proxy node, which has 30 s, or 120 s after an answer.
	udpUnansweredSweeps = 35
	udpIdleSweeps       = 125
)

// sweep returns the credit of idle senders, ends idle UDP flows, enforces Limits.Stalled and sends the metrics report. It returns
// the watch functions of the flows.
func (s *Session) sweep() (watches []func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idleSweeps++
	stalled := false
	for _, f := range s.flows {
		if f.err != nil {
			continue
		}
		if f.idleSweeps++; f.watch != nil {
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
		if excess := min(f.credit-initialWindow, math.MaxInt32); excess > 0 && f.sent == 0 && f.queued == 0 {
			f.credit -= excess
			// After later data, the receiver could shrink the window, and would then reject the release.
			s.out.announce(f, &networkpb.Frame{Flow: f.id, Kind: &networkpb.Frame_Release{Release: uint32(excess)}})
		}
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
