// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

// reportSchedulable records an event when the node is cordoned or uncordoned, or is already cordoned at startup.
func (c *Controller) reportSchedulable() {
	node, _ := c.view.get()
	if node == nil || node.Spec.Unschedulable == c.cordoned {
		return
	}
	c.cordoned = node.Spec.Unschedulable
	reason := "NodeSchedulable"
	if c.cordoned {
		reason = "NodeNotSchedulable"
	}
	c.reportStatus(node.Name, reason)
}
