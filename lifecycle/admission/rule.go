// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import "slices"

// verdict is how admission treats a field that is set.
type verdict int

const (
	// rejected fields fail admission. It is the zero value, so that a rule without a verdict fails safe.
	rejected verdict = iota
	// supported fields, including their subfields, behave as documented by Kubernetes.
	supported
	// controlPlane fields need nothing from a node: the scheduler or the API server implements them.
	controlPlane
	// limited fields are rejected unless they have one of the rule's values.
	limited
	// needsPlugins fields are supported if the host runs plugins.
	needsPlugins
	// nested fields have separate rules for their subfields.
	nested
)

// rule is the admission policy for one field.
type rule struct {
	// path is the field path. "[]" matches any list element, "[hugepages-*]" huge pages of any size, and "[*]" any map key that
	// has no rule of its own.
	path    string
	verdict verdict
	values  []string
	// note appears in docs/limits.md. For a rejected or limited field it is also part of the rejection message and names the remedy.
	note string
}

var ruleIndex = index(allRules())

func index(rules []rule) map[string]rule {
	out := make(map[string]rule, len(rules))
	for _, r := range rules {
		out[r.path] = r
	}
	return out
}

// allRules returns all rules with full paths, in documentation order.
func allRules() []rule {
	out := slices.Concat(podRules, prefixed("spec.securityContext.", podSecurityRules), prefixed("spec.volumes[].", volumeRules))
	for _, list := range []string{"spec.containers[].", "spec.initContainers[].", "spec.ephemeralContainers[]."} {
		out = slices.Concat(out, prefixed(list, containerRules), prefixed(list+"securityContext.", containerSecurityRules))
	}
	return out
}

func prefixed(prefix string, rules []rule) []rule {
	out := make([]rule, len(rules))
	for i, r := range rules {
		r.path = prefix + r.path
		out[i] = r
	}
	return out
}
