// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import "time"

// The sides that a node can lose contact with. Each is the Side of the events that start and end an outage.
const (
	sideAPI  = "api"
	sideHost = "host"
	sideNode = "node"
)

// span is one outage. An ongoing outage ends at never.
type span struct{ from, to time.Duration }

// outageLog records when a node could not observe one side of the world, with any number of overlapping causes.
type outageLog struct {
	causes map[string]bool
	spans  []span
}

func (s *outageLog) lose(cause string, at time.Duration) {
	if s.causes == nil {
		s.causes = map[string]bool{}
	}
	if len(s.causes) == 0 {
		s.spans = append(s.spans, span{from: at, to: never})
	}
	s.causes[cause] = true
}

func (s *outageLog) regain(cause string, at time.Duration) {
	if !s.causes[cause] {
		return
	}
	delete(s.causes, cause)
	if len(s.causes) == 0 {
		s.spans[len(s.spans)-1].to = at
	}
}

// never is the end time of an ongoing span.
const never = time.Duration(1<<63 - 1)

// regained returns when an event at the given time becomes observable: immediately, at the end of the outage, or never if the outage
// is ongoing.
func (s *outageLog) regained(at time.Duration) time.Duration {
	for _, one := range s.spans {
		if one.from <= at && at < one.to {
			return one.to
		}
	}
	return at
}

// interrupted returns the end of the first outage that starts between from and to, or from if there is none.
func (s *outageLog) interrupted(from, to time.Duration) time.Duration {
	for _, one := range s.spans {
		if from < one.from && one.from < to {
			return one.to
		}
	}
	return from
}

// during returns how much of the time between from and to lies in an outage, or within margin of one.
func (s *outageLog) during(from, to, margin time.Duration) (total time.Duration) {
	for _, one := range s.spans {
		begin, end := max(one.from-margin, from), min(min(one.to, to)+margin, to)
		if begin < end {
			total += end - begin
			from = end
		}
	}
	return total
}

// lost reports whether there was an outage at any moment between from and to.
func (s *outageLog) lost(from, to time.Duration) bool {
	for _, one := range s.spans {
		if one.from <= to && from <= one.to {
			return true
		}
	}
	return false
}

// beginOutage records that a node cannot observe one side of the world, and why.
func (w *World) beginOutage(side, cause, text string) {
	w.trace.add(time.Now(), Event{Text: text, Side: side, Cause: cause, Unreachable: true})
}

// endOutage records that one cause of an outage is over.
func (w *World) endOutage(side, cause, text string) {
	w.trace.add(time.Now(), Event{Text: text, Side: side, Cause: cause})
}
