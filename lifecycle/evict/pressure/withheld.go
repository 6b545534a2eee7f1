// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"slices"

	v1 "k8s.io/api/core/v1"
)

// ReasonPodsCannotStart is the reason of a DiskPressure condition that is True only to keep new pods off the Node. It reports no shortage.
const ReasonPodsCannotStart = "PodsCannotStart"

// WithholdsPods reports whether c is True only to keep new pods off the Node.
func WithholdsPods(c v1.NodeCondition) bool {
	return c.Status == v1.ConditionTrue && c.Reason == ReasonPodsCannotStart
}

// Active reports whether the pressure condition c reports a shortage.
func Active(c v1.NodeCondition) bool {
	return c.Status == v1.ConditionTrue && !WithholdsPods(c)
}

// Shortages returns the types of the Node's pressure conditions that are Active.
func Shortages(node *v1.Node) (kinds []v1.NodeConditionType) {
	for _, c := range node.Status.Conditions {
		if Active(c) && slices.Contains(conditionTypes, c.Type) {
			kinds = append(kinds, c.Type)
		}
	}
	return kinds
}
