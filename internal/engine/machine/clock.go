// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"time"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// offsetState tracks whether State.ClockOffset is that of the host's present boot. One failed poll counts, because a VM reboots in seconds.
type offsetState struct {
	known bool
	// lostAt is when the link last failed, or when the Monitor was created. linkFails is set if the last poll failed.
	lostAt    time.Time
	linkFails bool
}

// next returns the state after a poll.
func (s offsetState) next(a *pollResult) offsetState {
	if a.linkErr() != nil { // even with facts, which an earlier poll has then requested
		return offsetState{lostAt: a.received, linkFails: true}
	}
	return offsetState{known: s.known || a.facts.done && a.facts.err == nil, lostAt: s.lostAt}
}

// roundTripRise is the most that one poll adds to State.RoundTrip.
const roundTripRise = 5 * time.Millisecond

// measureClock compares the host's timestamp with the midpoint of the facts request. A slow request is imprecise, so it only confirms the
// previous offset if that puts the timestamp between the request and its reply.
func (m *Monitor) measureClock(r *reply[*host.Facts]) {
	if r.value.Clock.IsZero() {
		return
	}
	took := r.received.Sub(r.sent)
	offset := r.value.Clock.Sub(r.sent.Add(took / 2))
	switch {
	case !m.measured:
		m.state.RoundTrip = took
	case took <= pollTimeout:
		m.state.RoundTrip = min(took, m.state.RoundTrip+roundTripRise)
	case (offset - m.state.ClockOffset).Abs() <= took/2+pollTimeout/2: // the previous offset has an error of its own
		return
	}
	m.measured = true
	m.state.ClockOffset = offset
}
