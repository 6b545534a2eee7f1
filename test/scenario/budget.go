// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"slices"
	"time"

	"k8s.io/utils/ptr"
)

// The components of the grace budget: the minimum time between a container's signal and its kill, the time that a node may need to catch
// up after an outage, the wait for a runtime status before a termination begins, and rounding to seconds.
const (
	minStopGrace   = 2 * time.Second
	detectionDelay = 11 * time.Second
	relistDelay    = time.Second
	rounding       = 1500 * time.Millisecond
)

// housekeepingPeriod is how often a node looks for orphans.
const housekeepingPeriod = 2 * time.Second

// deletion is one deletion request.
type deletion struct{ at, grace time.Duration }

// stop checks the budget of I4 at a StopContainer call: a container gets its grace period and no more, its pod terminates by its deadline,
// and a kill moves later only by the time of an outage. A new node process may grant the period again.
func (g *Guard) stop(e Event) {
	p, c := g.pod(e.UID), g.container(e)
	before, last := c.killBy, c.stoppedAt
	c.killBy, c.stoppedAt = e.At+e.Grace, e.At
	if p.spec == nil {
		return
	}
	if least := g.minGrace(p, c, e.At); before == 0 && e.Grace+rounding < least {
		g.broken(e.At, "I4", "%s/%s gets %s to stop, but %s of its grace period are left", e.UID, e.Container, e.Grace, least)
	}
	if e.Grace <= minStopGrace {
		return
	}
	if upper := g.maxGrace(p, e.At); e.Grace > upper+rounding {
		g.broken(e.At, "I4", "%s/%s gets %s to stop, but %s was requested", e.UID, e.Container, e.Grace, upper)
	}
	if deadline := g.deadline(p, e.At); deadline != never && c.killBy > deadline+rounding {
		g.broken(e.At, "I4", "%s/%s gets until %s to stop, the deadline of its pod is %s", e.UID, e.Container, c.killBy, deadline)
	}
	restarted := g.outages[sideNode].lost(last, e.At)
	if before > 0 && !restarted && c.killBy > before+g.refundable(last, e.At)+rounding {
		g.broken(e.At, "I4", "the kill of %s/%s moves from %s to %s", e.UID, e.Container, before, c.killBy)
	}
}

// minGrace returns what must be left of a deleted pod's grace period at a container's first stop. Only the container's hook and the time
// in which the node could reach the host count. It returns zero if something else may have begun the termination, or delayed it.
func (g *Guard) minGrace(p *podFacts, c *containerFacts, now time.Duration) time.Duration {
	if len(p.deletions) == 0 || p.removed || c.stoppableBeforeDeletion {
		return 0
	}
	begin := p.deletions[0].at
	if g.faults.lost(begin, now) {
		return 0
	}
	period := p.grace()
	for _, a := range p.deletions {
		period = min(period, a.grace)
	}
	connected := now - begin - g.disconnections.during(begin, now, 0)
	return period - connected - c.hookTook
}

// refundable returns the longest time between from and to that a node may take for an outage of its host.
func (g *Guard) refundable(from, to time.Duration) time.Duration {
	return g.outages[sideHost].during(from, to, detectionDelay)
}

// grace returns the grace period in the pod's spec, which must be known.
func (p *podFacts) grace() time.Duration {
	return time.Duration(ptr.Deref(p.spec.Spec.TerminationGracePeriodSeconds, 0)) * time.Second
}

// longestGrace returns the longest of the periods in the pod's spec and in its deletions.
func (p *podFacts) longestGrace() time.Duration {
	longest := p.grace()
	for _, a := range p.deletions {
		longest = max(longest, a.grace)
	}
	return longest
}

// missedForce reports whether a node may take the pod's forced deletion for one during an outage: the link was down when the node learned
// of it, or the node is a process that became operational only afterwards.
func (g *Guard) missedForce(p *podFacts, now time.Duration) bool {
	i := slices.IndexFunc(p.deletions, func(a deletion) bool { return a.grace == 0 })
	if i < 0 {
		return false
	}
	at := p.deletions[i].at
	wasStarting := func(restart span) bool { return restart.to <= at && at < g.startedBy(restart.to) }
	isLater := g.outages[sideNode].lost(at, now) || slices.ContainsFunc(g.outages[sideNode].spans, wasStarting)
	return isLater || g.disconnections.lost(at, min(g.deletionKnownBy(p, i), now))
}

// maxGrace returns the longest grace period that a node may assume: that of the spec, until the node can know of a deletion.
func (g *Guard) maxGrace(p *podFacts, at time.Duration) time.Duration {
	if g.missedForce(p, at) {
		return p.longestGrace()
	}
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

// deadline returns when the pod must have terminated, given what a node must know by now, or never if it need not know of a deletion.
func (g *Guard) deadline(p *podFacts, now time.Duration) time.Duration {
	var started time.Duration
	if restarts := g.outages[sideNode].spans; len(restarts) > 0 {
		started = g.startedBy(min(restarts[len(restarts)-1].to, now))
	}
	deadline := never
	for i, a := range p.deletions {
		begin := max(g.deletionKnownBy(p, i), started)
		if begin <= now && g.missedForce(p, now) { // a later process finds an orphan, and confirms its deletion
			a.grace = p.longestGrace()
			begin = g.knownBy(begin + housekeepingPeriod)
		}
		if begin <= now {
			deadline = min(deadline, begin+relistDelay+a.grace+g.refundable(begin, now))
		}
	}
	return deadline
}
