// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
)

// listedAfter is lasted for a condition that only the driver's list shows. The list may be old, so its time counts instead of the present.
func (s *snapshot) listedAfter(start time.Time, duration time.Duration) bool {
	return !start.IsZero() && !s.ListedAt.Before(start.Add(duration))
}

// mayReappear reports whether the driver's list has lacked a machine for less than vanishTime.
func (s *snapshot) mayReappear(m *poolMachine) bool {
	return !m.Missing.IsZero() && !m.Unlisted && !s.listedAfter(m.Missing, vanishTime)
}

// inFlight reports whether the outcome of a machine's create or delete is still unknown. The machine gets no other call meanwhile.
func (s *snapshot) inFlight(m *poolMachine) bool { return s.Results[m.name] == InFlight }

// awaitsList reports whether a decision about a machine depends on a newer list: the machine may be about to appear or to vanish.
func (s *snapshot) awaitsList(m *poolMachine) bool {
	recent := func(start time.Time) bool { return !start.IsZero() && !s.listedAfter(start, vanishTime) }
	switch {
	case s.inFlight(m):
		return false
	case m.Phase == state.Deleting:
		return s.lasted(m.Appears, 0)
	}
	return !m.Appears.IsZero() || recent(m.Missing) || m.joined() && recent(m.NotReady)
}
