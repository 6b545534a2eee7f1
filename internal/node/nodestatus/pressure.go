// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"cmp"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
	"github.com/tombolo-dev/tombolo/lifecycle/evict/pressure"
)

// reportReservations records one event if the host is too small for the reserved resources. A kubelet would refuse to start, but this
// node learns the capacity only once it runs, and must keep managing its pods.
func (c *Controller) reportReservations(node *v1.Node) {
	if c.sent == nil {
		return
	}
	err := pressure.CheckReservations(cmp.Or(c.opts.Config.Eviction, evict.DefaultPolicy()), node.Status.Capacity)
	if err != nil && !c.overReserved {
		c.logger.Warn("Reserved resources exceed the host's capacity", "error", err)
		c.Event(v1.EventTypeWarning, "InvalidNodeAllocatable", err.Error())
	}
	c.overReserved = err != nil
}

// pressures provides the pressure conditions: those of source or, without one, those of the default thresholds.
type pressures struct {
	source  func() []v1.NodeConditionType
	facts   *host.Facts
	tracker *pressure.Tracker
}

// observe evaluates each sample once, so that stale facts do not prolong a condition.
func (p *pressures) observe(f *host.Facts, now time.Time) {
	if p.source != nil || f == nil || f == p.facts {
		return
	}
	if p.tracker == nil {
		p.tracker = pressure.NewTracker(evict.DefaultPolicy())
	}
	p.facts = f
	p.tracker.Observe(pressure.Read(f), now)
}

// active reports whether the pressure condition should be True.
func (p *pressures) active(kind v1.NodeConditionType, now time.Time) bool {
	if p.source != nil {
		return slices.Contains(p.source(), kind)
	}
	return p.tracker != nil && slices.Contains(p.tracker.Conditions(now), kind)
}
