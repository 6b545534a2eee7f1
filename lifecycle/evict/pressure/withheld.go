// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"slices"

	v1 "k8s.io/api/core/v1"
)

// These are the reasons of a DiskPressure condition that is True only to keep new pods off the Node. It reports no shortage.
const (
	ReasonPodsCannotStart    = "PodsCannotStart"
	ReasonAwaitingDaemonSets = "AwaitingDaemonSets"
)

// WithholdsPods reports whether c is True only to keep new pods off the Node.
func WithholdsPods(c v1.NodeCondition) bool {
	return c.Status == v1.ConditionTrue && (c.Reason == ReasonPodsCannotStart || c.Reason == ReasonAwaitingDaemonSets)
}

// AwaitsDaemonSets reports whether a new Node keeps other pods away until those of its DaemonSets are bound. node may be nil.
func AwaitsDaemonSets(node *v1.Node) bool {
	return node != nil && slices.ContainsFunc(node.Status.Conditions, func(c v1.NodeCondition) bool {
		return c.Status == v1.ConditionTrue && c.Reason == ReasonAwaitingDaemonSets
	})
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
