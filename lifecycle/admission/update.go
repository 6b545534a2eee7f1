// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
)

// ReasonUnsupportedUpdate is the event reason for a change to a running pod that this node ignores.
const ReasonUnsupportedUpdate = "UnsupportedPodUpdate"

// Problem describes an ignored change to a running pod. It is reported as a warning event, and the pod keeps running.
type Problem struct {
	Reason  string
	Field   string
	Message string
}

// CheckUpdate returns the unsupported changes between two versions of a pod. Unsupported fields that did not change are omitted.
func CheckUpdate(old, updated *v1.Pod) []Problem {
	after := violations(updated, false)
	if len(after) == 0 {
		return nil
	}
	var out []Problem
	before := map[string]any{}
	for _, v := range violations(old, false) {
		before[v.path] = v.value
	}
	for _, v := range after {
		if was, known := before[v.path]; known && equality.Semantic.DeepEqual(was, v.value) {
			continue
		}
		out = append(out, Problem{
			Reason: ReasonUnsupportedUpdate, Field: v.path,
			Message: fmt.Sprintf("the change to %s has no effect on this node: %s", v.path, v.note),
		})
	}
	return out
}
