// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"cmp"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/evict"
	"github.com/tombolo-dev/tombolo/lifecycle/evict/pressure"
)

// reportReservations records one event if the host is too small for the reserved resources. A kubelet would refuse to start, but this
// node learns the capacity only once it runs, and must keep managing its pods.
func (c *Controller) reportReservations(node *v1.Node) {
	err := pressure.CheckReservations(cmp.Or(c.opts.Config.Eviction, evict.DefaultPolicy()), node.Status.Capacity)
	if err != nil && !c.overReserved {
		c.logger.Warn("Reserved resources exceed the host's capacity", "error", err)
		c.Event(v1.EventTypeWarning, "InvalidNodeAllocatable", err.Error())
	}
	c.overReserved = err != nil
}
