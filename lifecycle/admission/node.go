// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"fmt"
	"slices"

	"github.com/go-logr/logr"
	v1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"
)

// The kubelet's rejection reasons. The reason for an insufficient resource is "OutOf" followed by the resource name.
const (
	reasonOSLabel     = "PodOSSelectorNodeLabelDoesNotMatch"
	reasonOSField     = "PodOSNotSupported"
	reasonGroups      = "SupplementalGroupsPolicyNotSupported"
	reasonOutOf       = "OutOf"
	predicateNodeName = "NodeName"
	predicatePorts    = "NodePorts"
	predicateTaints   = "TaintToleration"
)

// ReasonNodeAffinity is the rejection reason for a pod whose node selector or node affinity does not match the Node.
const ReasonNodeAffinity = "NodeAffinity"

// operatingSystem is the only host OS that Tombolo supports.
const operatingSystem = string(v1.Linux)

// checkOS rejects a pod whose kubernetes.io/os label or spec.os does not match the node.
func checkOS(pod *v1.Pod, facts Facts) *Rejection {
	nodeOS := operatingSystem
	if node := facts.Node; node != nil && node.Labels[v1.LabelOSStable] != "" {
		nodeOS = node.Labels[v1.LabelOSStable]
	}
	if label, ok := pod.Labels[v1.LabelOSStable]; ok && label != nodeOS {
		return &Rejection{
			Reason: reasonOSLabel, Field: "metadata.labels[" + v1.LabelOSStable + "]",
			Message: "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label",
		}
	}
	if pod.Spec.OS != nil && string(pod.Spec.OS.Name) != operatingSystem {
		return &Rejection{
			Reason:  reasonOSField,
			Field:   "spec.os.name",
			Message: "Failed to admit pod as the OS field doesn't match node OS",
		}
	}
	return nil
}

// checkNode repeats the scheduler's checks, to catch pods that bypassed the scheduler or were bound before the Node changed.
func checkNode(pod *v1.Pod, facts Facts) *Rejection {
	others := others(pod, facts)
	if facts.Node != nil {
		if r := checkGroupsPolicy(pod, facts.Node); r != nil {
			return r
		}
	}
	if lacking := shortages(pod, others, facts); len(lacking) > 0 {
		return lacking[0].rejection()
	}
	if facts.Node == nil {
		return checkPorts(pod, others)
	}
	return checkPlacement(pod, others, facts.Node)
}

// checkGroupsPolicy rejects supplementalGroupsPolicy Strict unless the runtime supports it: the image's groups would be added anyway.
func checkGroupsPolicy(pod *v1.Pod, node *v1.Node) *Rejection {
	sc := pod.Spec.SecurityContext
	if sc == nil || ptr.Deref(sc.SupplementalGroupsPolicy, v1.SupplementalGroupsPolicyMerge) != v1.SupplementalGroupsPolicyStrict {
		return nil
	}
	if f := node.Status.Features; f != nil && ptr.Deref(f.SupplementalGroupsPolicy, false) {
		return nil
	}
	return &Rejection{
		Reason: reasonGroups, Field: "spec.securityContext.supplementalGroupsPolicy",
		Message: "SupplementalGroupsPolicy=Strict is not supported in this node",
	}
}

func others(pod *v1.Pod, facts Facts) []*v1.Pod {
	return slices.DeleteFunc(slices.Clone(facts.ActivePods), func(other *v1.Pod) bool { return other.UID == pod.UID })
}

// checkPlacement checks node affinity, node name, host ports and NoExecute taints, as the kubelet does.
func checkPlacement(pod *v1.Pod, others []*v1.Pod, node *v1.Node) *Rejection {
	if match, err := nodeaffinity.GetRequiredNodeAffinity(pod).Match(node); err != nil || !match {
		return predicate(ReasonNodeAffinity, "node(s) didn't match Pod's node affinity/selector")
	}
	if pod.Spec.NodeName != "" && pod.Spec.NodeName != node.Name {
		return predicate(predicateNodeName, "node(s) didn't match the requested node name")
	}
	if r := checkPorts(pod, others); r != nil {
		return r
	}
	noExecute := func(t *v1.Taint) bool { return t.Effect == v1.TaintEffectNoExecute }
	if _, found := corev1.FindMatchingUntoleratedTaint(logr.Discard(), node.Spec.Taints, pod.Spec.Tolerations, noExecute, true); found {
		return predicate(predicateTaints, "node(s) had taints that the pod didn't tolerate")
	}
	return nil
}

func predicate(name, description string) *Rejection {
	return &Rejection{Reason: name, Message: fmt.Sprintf("Predicate %s failed: %s", name, description)}
}
