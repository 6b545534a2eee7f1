// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package lbgate recognizes the pods that a cloud's load balancer targets by their IP, which it cannot reach on a host. The chart's burst
// policy has the same rules in CEL.
package lbgate

import (
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// The readiness gate of GKE's network endpoint groups, and the prefix of those of the AWS Load Balancer Controller.
const (
	gkeGate   = "cloud.google.com/load-balancer-neg-ready"
	awsPrefix = "target-health.elbv2.k8s.aws/"
)

// Of returns such a pod's readiness gate, or "".
func Of(pod *v1.Pod) string {
	for _, gate := range pod.Spec.ReadinessGates {
		if name := string(gate.ConditionType); name == gkeGate || strings.HasPrefix(name, awsPrefix) {
			return name
		}
	}
	return ""
}

// SelectsHosts reports whether a pod asks for Tombolo's Nodes by one of Tombolo's labels.
func SelectsHosts(pod *v1.Pod) bool {
	isOwn := func(key string, values ...string) bool {
		return strings.HasPrefix(key, "tombolo.dev/") || key == "type" && slices.Contains(values, "virtual-kubelet")
	}
	for key, value := range pod.Spec.NodeSelector {
		if isOwn(key, value) {
			return true
		}
	}
	affinity := ptr.Deref(ptr.Deref(pod.Spec.Affinity, v1.Affinity{}).NodeAffinity, v1.NodeAffinity{})
	for _, term := range ptr.Deref(affinity.RequiredDuringSchedulingIgnoredDuringExecution, v1.NodeSelector{}).NodeSelectorTerms {
		for _, r := range term.MatchExpressions {
			if (r.Operator == v1.NodeSelectorOpIn || r.Operator == v1.NodeSelectorOpExists) && isOwn(r.Key, r.Values...) {
				return true
			}
		}
	}
	return false
}
