// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
)

// reasonsOfPressure are the kubelet's reasons for a shortage. A blocked Node reports DiskPressure with another one.
var reasonsOfPressure = []string{"KubeletHasInsufficientMemory", "KubeletHasDiskPressure", "KubeletHasInsufficientPID"}

// pressuresOf returns the types of the Node's conditions that report a shortage.
func pressuresOf(node *v1.Node) (kinds []string) {
	for _, c := range node.Status.Conditions {
		if c.Status == v1.ConditionTrue && slices.Contains(reasonsOfPressure, c.Reason) {
			kinds = append(kinds, string(c.Type))
		}
	}
	return kinds
}

// pressureWarning returns the warning about the host's shortages, or "".
func (r *statusRow) pressureWarning() string {
	if len(r.Pressure) == 0 {
		return ""
	}
	return "the Node has " + strings.Join(r.Pressure, " and ") + ", so it evicts and rejects pods, which can stall a DaemonSet's rollout"
}

// notReadyWarning returns why the Node of a connected host is not Ready, or "".
func (r *statusRow) notReadyWarning() string {
	if r.NotReadyMessage == "" {
		return ""
	}
	return "the Node is not Ready: " + r.NotReadyMessage
}
