// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"time"

	"k8s.io/utils/ptr"
)

// The components of the grace budget: the minimum time between a container's signal and its kill, the one-time grace period of a pod
// whose deadline passed during an outage, the time that a node may need to catch up after an outage, and rounding to seconds.
const (
	minStopGrace   = 2 * time.Second
	lateStopGrace  = 10 * time.Second
	detectionDelay = 11 * time.Second
	rounding       = 1500 * time.Millisecond
)

// deletion is one deletion request.
type deletion struct{ at, grace time.Duration }

// stop checks the budget of I4 at a StopContainer call: a container gets no more than the requested grace period, its pod terminates
// by its deadline, and a granted grace period only shrinks. A node that missed the deadline because of an outage may be late once.
func (g *Guard) stop(e Event) {
	p, c := g.pod(e.UID), g.container(e)
	before, last := c.killBy, c.stoppedAt
	c.killBy, c.stoppedAt = e.At+e.Grace, e.At
	if e.Grace <= minStopGrace || p.spec == nil {
		return
	}
	if upper := g.maxGrace(p, e.At); e.Grace > upper+rounding {
		g.broken(e.At, "I4", "%s/%s gets %s to stop, but %s was requested", e.UID, e.Container, e.Grace, upper)
	}
	restarted := g.outages[sideNode].lost(last, e.At)
	late := restarted || before > 0 && g.usesLateGrace(p, c, e, before)
	late = g.late(p, e, before) || late || c.killBy <= p.lateBy+rounding
	late = late || p.spec.Spec.ActiveDeadlineSeconds != nil && g.outages[sideHost].lost(last, e.At)
	if before > 0 && c.killBy > before+rounding && !late {
		g.broken(e.At, "I4", "the kill of %s/%s moves from %s to %s", e.UID, e.Container, before, c.killBy)
	}
}

// grace returns the grace period in the pod's spec, which must be known.
func (p *podFacts) grace() time.Duration {
	return time.Duration(ptr.Deref(p.spec.Spec.TerminationGracePeriodSeconds, 0)) * time.Second
}

// longestGrace returns the longest grace period that the pod ever had.
func (p *podFacts) longestGrace() time.Duration {
	upper := p.grace()
	for _, a := range p.deletions {
		upper = max(upper, a.grace)
	}
	return upper
}

// maxGrace returns the longest grace period that a node may assume: that of the spec, until the node can know of a deletion.
func (g *Guard) maxGrace(p *podFacts, at time.Duration) time.Duration {
	own := p.grace()
	upper, known := own, false
	for i, a := range p.deletions {
		if g.deletionKnownBy(p, i) <= at {
			if !known || a.grace < upper {
				upper, known = a.grace, true
			}
			continue
		}
		if !known {
			upper = max(upper, a.grace)
		}
	}
	return upper
}

// deletionKnownBy returns the latest time at which a node knows of the i-th deletion request. While it acts on one request, it may
// miss another in the same instant. It may also miss the first one in an instant in which the host may just have responded.
func (g *Guard) deletionKnownBy(p *podFacts, i int) time.Duration {
	at := p.deletions[i].at
	known := g.knownBy(at)
	if known == at && (i > 0 || g.outages[sideHost].lost(at, at)) {
		return at + 1
	}
	return known
}

// knownBy returns the latest time at which a node knows of a change in the API.
func (g *Guard) knownBy(at time.Duration) time.Duration {
	known := g.allObservedBy(at, sideNode, sideAPI)
	for _, one := range g.outages[sideNode].spans {
		if one.to <= known {
			known = max(known, g.startedBy(one.to))
		}
	}
	return known
}

// startedBy returns the latest time at which a new node is operational: it makes no decision before it has observed the host.
func (g *Guard) startedBy(at time.Duration) time.Duration {
	return g.allObservedBy(at, sideNode, sideAPI, sideHost)
}

// allObservedBy returns the latest time, from at on, by which a node has observed all the sides. After an outage, a side must stay
// reachable for detectionDelay.
func (g *Guard) allObservedBy(at time.Duration, sides ...string) time.Duration {
	seen := at
	for changed := true; changed; { // one outage may end in the middle of another
		changed = false
		for _, side := range sides {
			next := g.outages[side].regained(seen)
			if next == seen && seen > at {
				next = g.outages[side].interrupted(seen, seen+detectionDelay)
			}
			if next != seen {
				seen, changed = next, true
			}
			if seen == never {
				return never
			}
		}
	}
	if seen == at {
		return at
	}
	return seen + detectionDelay
}

// late checks that the kill is not after the pod's deadline, and reports whether it uses the late grace period. A container with an
// earlier kill deadline (before; zero for none) may use only part of that period: containers that are stopped after it get the rest.
func (g *Guard) late(p *podFacts, e Event, before time.Duration) bool {
	deadline := g.deadline(p, e.At)
	by := e.At + e.Grace
	if deadline == never || by <= deadline+rounding {
		return false
	}
	short := min(lateStopGrace, g.shortest(p, e.At))
	if process := g.process(e.At); (p.lateIn != process || p.lateAt == e.At) && e.Grace <= short+rounding && g.outages[sideHost].lost(deadline-detectionDelay, deadline) {
		p.lateIn, p.lateBy, p.lateAt = process, by, e.At
		if before > 0 {
			p.lateBy = max(by, e.At+short)
		}
		return true
	}
	g.broken(e.At, "I4", "%s/%s gets until %s to stop, the deadline of its pod is %s", e.UID, e.Container, by, deadline)
	return false
}

// usesLateGrace reports whether the kill uses the late grace period: the previous kill deadline passed while the node could not
// reach the host, or had not yet detected that it can. The guard need not know of a mandatory deadline: the node may have learned of
// the deletion earlier than required, or no deletion was requested. A container of a pod that is not deleted is stopped individually
// and has a late grace period of its own. The same holds for a container that was stopped individually before its pod was deleted,
// with a deadline before the pod's.
func (g *Guard) usesLateGrace(p *podFacts, c *containerFacts, e Event, before time.Duration) bool {
	process, lateIn := g.process(e.At), &p.lateIn
	alone := before+rounding < p.requestedDeadline()
	if alone {
		lateIn = &c.lateIn
	}
	if *lateIn == process || before > e.At+rounding || !g.outages[sideHost].lost(before-detectionDelay, before) {
		return false
	}
	short := min(lateStopGrace, p.longestGrace())
	for _, a := range p.deletions {
		if g.outages[sideAPI].regained(a.at) <= e.At {
			short = min(short, a.grace)
		}
	}
	if e.Grace > short+rounding {
		return false
	}
	*lateIn = process
	if !alone {
		p.lateBy, p.lateAt = e.At+max(e.Grace, short), e.At // as in late, containers that are stopped later get the rest
	}
	return true
}

// requestedDeadline returns the earliest deadline of the pod's deletion requests, or never if there is none.
func (p *podFacts) requestedDeadline() time.Duration {
	by := never
	for _, a := range p.deletions {
		by = min(by, a.at+a.grace)
	}
	return by
}

// process returns the number of the current node process, starting at 1. A process does not know the grace periods that another one
// granted.
func (g *Guard) process(at time.Duration) int { return g.outages[sideNode].losses(at) + 1 }

// shortest returns the shortest grace period that a node must know of, or never if there is none.
func (g *Guard) shortest(p *podFacts, now time.Duration) time.Duration {
	shortest := never
	for i, a := range p.deletions {
		if g.deletionKnownBy(p, i) <= now {
			shortest = min(shortest, a.grace)
		}
	}
	return shortest
}

// deadline returns when the pod must have terminated, given what a node must know by now, or never if it need not know of a
// deletion.
func (g *Guard) deadline(p *podFacts, now time.Duration) time.Duration {
	deadline := never
	for i, a := range p.deletions {
		if known := g.deletionKnownBy(p, i); known <= now {
			deadline = min(deadline, known+a.grace)
		}
	}
	if deadline == never {
		return never
	}
	for _, one := range g.outages[sideNode].spans {
		if one.to == never || one.to < p.deletions[0].at {
			continue
		}
		startTime := g.startedBy(one.to)
		if startTime == never {
			return never
		}
		deadline = max(deadline, g.lateDeadline(p, startTime, now))
	}
	return max(deadline, p.lateBy)
}

// lateDeadline returns when a pod must have terminated if a newly started node granted it the late grace period. It considers the
// deletions that the node knew at its start and those that it has learned of since.
func (g *Guard) lateDeadline(p *podFacts, startTime, now time.Duration) time.Duration {
	deadline := startTime + min(lateStopGrace, g.shortest(p, startTime))
	for i, a := range p.deletions {
		if known := g.deletionKnownBy(p, i); known > startTime && known <= now {
			deadline = min(deadline, known+a.grace)
		}
	}
	return deadline
}
