// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/tombolo-dev/tombolo/internal/network/netpb"
)

const (
	sweepPeriod = time.Second
	// A TCP flow with pending data is stalled after stalledSweeps without progress. A UDP flow ends after udpIdleSweeps.
	stalledSweeps = 2
	udpIdleSweeps = 30
)

// sweep returns the credit of idle senders, ends idle UDP flows, enforces Limits.Stalled and sends the metrics report.
func (s *Session) sweep() {
	s.mu.Lock()
	defer s.mu.Unlock()
	var stalled []*Flow
	for _, f := range s.flows {
		if f.err != nil {
			continue
		}
		f.idleSweeps++
		switch {
		case !f.isStream():
			if f.idleSweeps > udpIdleSweeps {
				f.abort(netpb.Reason_REASON_UNSPECIFIED)
			}
			continue
		case f.idleSweeps > stalledSweeps && (f.buffered > 0 || f.credit == 0 || f.queued > 0):
			stalled = append(stalled, f)
		}
		if excess := min(f.credit-initialWindow, math.MaxInt32); excess > 0 && !f.sent && f.queued == 0 {
			f.credit -= excess
			s.out.control(&netpb.Frame{Flow: f.id, Kind: &netpb.Frame_Release{Release: uint32(excess)}})
		}
		f.sent = false
	}
	if len(stalled) > s.opts.Limits.Stalled {
		// The pod with the most flows loses its newest ones first.
		slices.SortFunc(stalled, func(a, b *Flow) int { return cmp.Or(cmp.Compare(a.pod.flows, b.pod.flows), cmp.Compare(a.id, b.id)) })
		for _, f := range stalled[s.opts.Limits.Stalled:] {
			f.abort(netpb.Reason_REASON_MEMORY_LIMIT)
		}
	}
	if report := s.opts.Metrics.takeReport(); report != nil {
		s.out.control(&netpb.Frame{Kind: &netpb.Frame_Report{Report: report}})
	}
}
