// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

const reasonTooFewAddresses = "PodCapacityCapped"

// capPods keeps the scheduler from binding more pods than can get an address, and reports whether it has lowered the capacity.
func capPods(status *v1.NodeStatus, addresses int) (capped bool) {
	if addresses == 0 || status.Capacity.Pods().Value() <= int64(addresses) {
		return false
	}
	status.Capacity[v1.ResourcePods] = *resource.NewQuantity(int64(addresses), resource.DecimalSI)
	if status.Allocatable.Pods().Value() > int64(addresses) {
		status.Allocatable[v1.ResourcePods] = status.Capacity[v1.ResourcePods]
	}
	return true
}

// limitPods applies Options.PodAddresses to a Node, and records one event once that is certain.
func (c *Controller) limitPods(node *v1.Node) {
	if c.opts.PodAddresses == nil {
		return
	}
	addresses, certain := c.opts.PodAddresses()
	configured := node.Status.Capacity.Pods().Value()
	if capPods(&node.Status, addresses) && certain && c.sent != nil && !c.podsCapped {
		c.podsCapped = true
		c.Event(v1.EventTypeWarning, reasonTooFewAddresses, fmt.Sprintf("The Node offers %d pods instead of %d, because its pod CIDR has no "+
			"more addresses: lower maxPods, or set a larger --pod-cidr", addresses, configured))
	}
}
