// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"testing"

	v1 "k8s.io/api/core/v1"
)

func TestPodWaitsOnANodeThatOnlyWithholdsPods(t *testing.T) {
	withheld := v1.NodeCondition{Type: v1.NodeDiskPressure, Status: v1.ConditionTrue, Reason: "PodsCannotStart"}
	node := &v1.Node{Status: v1.NodeStatus{Conditions: []v1.NodeCondition{withheld}}}
	if r := checkPressure(parse(t, "spec: {containers: [{name: a}]}"), Facts{Node: node}); r != nil {
		t.Errorf("the pod is rejected with %+v", r)
	}
}

func TestNodePressureRejectsPods(t *testing.T) {
	const (
		memory, disk = v1.NodeMemoryPressure, v1.NodeDiskPressure
		memRequest   = `containers: [{name: a, resources: {requests: {memory: 1Mi}}}]`
		nothing      = `containers: [{name: a}]`
		tolerant     = nothing + `, tolerations: [{key: node.kubernetes.io/memory-pressure, operator: Exists, effect: NoSchedule}]`
	)
	for _, tt := range []struct {
		name, spec string
		short      []v1.NodeConditionType
		message    string
	}{
		{"there is none", nothing, nil, ""},
		{"disk", memRequest, []v1.NodeConditionType{disk}, "The node had condition: [DiskPressure]. "},
		{"disk pressure, critical pod", memRequest + `, priority: 2000000000`, []v1.NodeConditionType{disk}, ""},
		{"memory pressure, pod with a memory request", memRequest, []v1.NodeConditionType{memory}, ""},
		{"memory pressure, pod without requests", nothing, []v1.NodeConditionType{memory}, "The node had condition: [MemoryPressure]. "},
		{"memory, tolerated", tolerant, []v1.NodeConditionType{memory}, ""},
		{"both, tolerated in part", tolerant, []v1.NodeConditionType{memory, disk}, "The node had condition: [MemoryPressure DiskPressure]. "},
	} {
		t.Run(tt.name, func(t *testing.T) {
			node := &v1.Node{Status: v1.NodeStatus{Conditions: []v1.NodeCondition{{Type: v1.NodeReady, Status: v1.ConditionTrue}}}}
			for _, condition := range tt.short {
				node.Status.Conditions = append(node.Status.Conditions, v1.NodeCondition{Type: condition, Status: v1.ConditionTrue})
			}
			r := checkPressure(parse(t, "spec: {"+tt.spec+"}"), Facts{Node: node})
			if r == nil {
				r = &Rejection{}
			}
			if r.Message != tt.message || (r.Reason == reasonPressure) != (tt.message != "") {
				t.Errorf("got %s: %q, want %q", r.Reason, r.Message, tt.message)
			}
		})
	}
}
