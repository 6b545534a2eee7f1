// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodematch

import (
	"strings"

	"github.com/go-logr/logr"
	v1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
)

// Allows reports whether spec selects node and tolerates its taints. It ignores the taints that the control plane derives from
// conditions, because they are temporary.
func Allows(spec *v1.PodSpec, node *v1.Node) bool {
	repels := func(t *v1.Taint) bool {
		return t.Effect != v1.TaintEffectPreferNoSchedule && !strings.HasPrefix(t.Key, "node.kubernetes.io/")
	}
	_, repelled := corev1.FindMatchingUntoleratedTaint(logr.Discard(), node.Spec.Taints, spec.Tolerations, repels, true)
	matches, _ := nodeaffinity.GetRequiredNodeAffinity(&v1.Pod{Spec: *spec}).Match(node) // the scheduler also treats an error as no match
	return matches && !repelled && (spec.NodeName == "" || spec.NodeName == node.Name)
}
