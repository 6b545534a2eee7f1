// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
)

// upToDate reports whether the Node in the API contains everything in ours. It ignores timestamps and other writers' additions.
func upToDate(api, ours *v1.Node) bool {
	return containsMachineInfo(api, ours) && containsConditions(api.Status.Conditions, ours.Status.Conditions, true)
}

// equalIgnoringMessages reports whether two computed Nodes differ at most in their condition messages. A message can change
// with every attempt to reach the host, which does not justify a status update each time.
func equalIgnoringMessages(a, b *v1.Node) bool {
	return containsMachineInfo(a, b) && containsMachineInfo(b, a) && containsConditions(a.Status.Conditions, b.Status.Conditions, false)
}

func containsMachineInfo(api, ours *v1.Node) bool {
	return containsEnforcedLabels(api.Labels, ours.Labels) &&
		contains(api.Annotations, ours.Annotations) &&
		containsQuantities(api.Status.Capacity, ours.Status.Capacity) &&
		containsQuantities(api.Status.Allocatable, ours.Status.Allocatable) &&
		containsAddresses(api.Status.Addresses, ours.Status.Addresses) &&
		equality.Semantic.DeepEqual(api.Status.DaemonEndpoints, ours.Status.DaemonEndpoints) &&
		equality.Semantic.DeepEqual(api.Status.NodeInfo, ours.Status.NodeInfo) &&
		equality.Semantic.DeepEqual(api.Status.RuntimeHandlers, ours.Status.RuntimeHandlers) &&
		equality.Semantic.DeepEqual(api.Status.Features, ours.Status.Features)
}

func contains(all, some map[string]string) bool {
	for key, value := range some {
		if got, ok := all[key]; !ok || got != value {
			return false
		}
	}
	return true
}

// driftDivisor makes memory and ephemeral storage within 1/50 (2%) compare as equal. The size of a ZFS filesystem and of
// ballooned memory changes constantly, and every status update is sent to all watchers of Nodes.
const driftDivisor = 50

func sameAmount(name v1.ResourceName, a, b resource.Quantity) bool {
	if name != v1.ResourceMemory && name != v1.ResourceEphemeralStorage {
		return a.Cmp(b) == 0
	}
	difference := a.Value() - b.Value()
	return max(difference, -difference) <= b.Value()/driftDivisor
}

func containsQuantities(all, some v1.ResourceList) bool {
	for name, quantity := range some {
		if got, ok := all[name]; !ok || !sameAmount(name, got, quantity) {
			return false
		}
	}
	return true
}

func containsAddresses(all, some []v1.NodeAddress) bool {
	return !slices.ContainsFunc(some, func(address v1.NodeAddress) bool { return !slices.Contains(all, address) })
}

func containsConditions(all, some []v1.NodeCondition, messages bool) bool {
	for i := range some {
		got := condition(all, some[i].Type)
		if got == nil || got.Status != some[i].Status || got.Reason != some[i].Reason {
			return false
		}
		if messages && got.Message != some[i].Message {
			return false
		}
	}
	return true
}
