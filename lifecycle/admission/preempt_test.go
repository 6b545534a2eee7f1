// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"slices"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
)

// requesting returns a pod that requests one resource. The name "guaranteed" selects that QoS class.
func requesting(name string, priority int32, resourceName v1.ResourceName, amount string) *v1.Pod {
	resources := v1.ResourceRequirements{Requests: v1.ResourceList{resourceName: resource.MustParse(amount)}}
	if name == "guaranteed" {
		resources.Requests[v1.ResourceMemory] = resource.MustParse("1Mi")
		resources.Limits = resources.Requests
	}
	return &v1.Pod{
		Name: name, UID: types.UID(name),
		Spec: v1.PodSpec{Priority: &priority, Containers: []v1.Container{{Name: "main", Resources: resources}}},
	}
}

func TestAdmitOrPreempt(t *testing.T) {
	const critical, seats = 2000000000, "example.com/seats"
	cpu := func(name string, priority int32, amount string) *v1.Pod {
		return requesting(name, priority, v1.ResourceCPU, amount)
	}
	elsewhere := cpu("new", critical, "6")
	elsewhere.Spec.NodeSelector = map[string]string{"zone": "other"}
	byDRA := func(name string) *v1.Pod {
		pod := requesting(name, 0, seats, "9")
		pod.Status.ExtendedResourceClaimStatus = &v1.PodExtendedResourceClaimStatus{
			RequestMappings: []v1.ContainerExtendedResourceRequest{{ContainerName: "main", ResourceName: seats}},
		}
		return pod
	}
	for name, tc := range map[string]struct {
		pod     *v1.Pod
		active  []*v1.Pod
		victims []string
		reason  string
	}{
		"fits":                         {pod: cpu("new", critical, "4"), active: []*v1.Pod{cpu("a", 0, "6")}},
		"not critical":                 {pod: cpu("new", 1000, "6"), active: []*v1.Pod{cpu("a", 0, "6")}, reason: "OutOfcpu"},
		"smallest that is enough":      {pod: cpu("new", critical, "3"), active: []*v1.Pod{cpu("a", 0, "6"), cpu("b", 0, "3"), cpu("c", 0, "1")}, victims: []string{"b"}},
		"worse class first":            {pod: cpu("new", critical, "4"), active: []*v1.Pod{cpu("guaranteed", 0, "4"), cpu("b", 0, "3"), cpu("c", 0, "3")}, victims: []string{"b", "c"}},
		"no more than needed":          {pod: cpu("new", critical, "7"), active: []*v1.Pod{cpu("guaranteed", 0, "8"), cpu("b", 0, "2")}, victims: []string{"guaranteed"}},
		"lower critical pod":           {pod: cpu("new", critical+1000, "6"), active: []*v1.Pod{cpu("a", critical, "6")}, victims: []string{"a"}},
		"equal critical pod":           {pod: cpu("new", critical, "6"), active: []*v1.Pod{cpu("a", critical, "6")}, reason: "UnexpectedAdmissionError"},
		"another objection":            {pod: elsewhere, active: []*v1.Pod{cpu("a", 0, "6")}, reason: "NodeAffinity"},
		"pod count":                    {pod: cpu("new", critical, "1"), active: []*v1.Pod{cpu("a", 0, "1"), cpu("b", 0, "0"), cpu("c", 0, "1"), cpu("d", 0, "1")}, victims: []string{"b"}},
		"extended resource fits":       {pod: requesting("new", 0, seats, "1"), active: []*v1.Pod{requesting("a", 0, seats, "1")}},
		"extended resource is taken":   {pod: requesting("new", 0, seats, "2"), active: []*v1.Pod{requesting("a", 0, seats, "1")}, reason: "OutOf" + seats},
		"extended resource undeclared": {pod: requesting("new", 0, "example.com/other", "9")},
		"extended resource from DRA":   {pod: byDRA("new"), active: []*v1.Pod{requesting("a", 0, seats, "2")}},
		"extended resource beside DRA": {pod: requesting("new", 0, seats, "2"), active: []*v1.Pod{byDRA("a")}},
		"extended resource preempts":   {pod: requesting("new", critical, seats, "2"), active: []*v1.Pod{cpu("a", 0, "1"), requesting("b", 0, seats, "1")}, victims: []string{"b"}},
	} {
		t.Run(name, func(t *testing.T) {
			node := &v1.Node{Status: v1.NodeStatus{
				Capacity:    v1.ResourceList{seats: resource.MustParse("2")},
				Allocatable: v1.ResourceList{v1.ResourceCPU: resource.MustParse("10"), seats: {}}, // as while a device plugin registers again
			}}
			preemption, rejection := DefaultHandlers().AdmitOrPreempt(tc.pod, Facts{Node: node, ActivePods: tc.active, MaxPods: 4})
			var victims []string
			var reason string
			if preemption != nil {
				for _, pod := range preemption.Victims {
					victims = append(victims, pod.Name)
				}
			}
			if rejection != nil {
				reason = rejection.Reason
			}
			if !slices.Equal(victims, tc.victims) || reason != tc.reason {
				t.Errorf("victims %v and rejection %+v, want %v and reason %q", victims, rejection, tc.victims, tc.reason)
			}
		})
	}
}
