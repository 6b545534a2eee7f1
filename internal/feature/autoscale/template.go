// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"fmt"
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	resourcehelpers "k8s.io/component-helpers/resource"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"github.com/tombolo-dev/tombolo/lifecycle/evict"
)

// Template describes the Node of a new machine.
type Template struct {
	Labels map[string]string
	Taints []v1.Taint
	// Allocatable has at least cpu, memory and pods. Without ephemeral-storage, requests for that resource are assumed to fit.
	Allocatable v1.ResourceList
}

// Allocatable returns what remains of a node's capacity after its reservations and the default eviction thresholds.
func Allocatable(capacity v1.ResourceList, reserved ...v1.ResourceList) v1.ResourceList {
	resources := map[evict.Signal]v1.ResourceName{evict.MemoryAvailable: v1.ResourceMemory, evict.NodeFSAvailable: v1.ResourceEphemeralStorage}
	thresholds := v1.ResourceList{}
	for _, t := range evict.DefaultPolicy().Thresholds {
		if name, ok := resources[t.Signal]; ok {
			total := capacity[name]
			thresholds[name] = *resource.NewQuantity(t.Value.Quantity.Value()+int64(float64(t.Value.Fraction)*float64(total.Value())), resource.BinarySI)
		}
	}
	allocatable := capacity.DeepCopy()
	for name, quantity := range allocatable {
		for _, list := range slices.Concat(reserved, []v1.ResourceList{thresholds}) {
			quantity.Sub(list[name])
		}
		allocatable[name] = quantity
	}
	return allocatable
}

// amounts has one number per resource of a shape: millicores for cpu, and otherwise whole units.
type amounts []int64

func (a amounts) covers(requests amounts) bool {
	for i, request := range requests {
		if request > 0 && request > a[i] {
			return false
		}
	}
	return true
}

func (a amounts) subtract(requests amounts) {
	for i, request := range requests {
		a[i] -= request
	}
}

// shape is a Template that is prepared for packing.
type shape struct {
	node      *v1.Node
	resources []v1.ResourceName
	// room is what the DaemonSets leave.
	room amounts
}

func newShape(t Template, daemons []*v1.Pod) shape {
	const name = "new-node"
	labels := map[string]string{v1.LabelHostname: name, v1.LabelOSStable: "linux", v1.LabelArchStable: "amd64", v1.LabelNodeExcludeBalancers: "true"}
	maps.Copy(labels, t.Labels)
	s := shape{
		node:      &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}, Spec: v1.NodeSpec{Taints: t.Taints}},
		resources: slices.Sorted(maps.Keys(t.Allocatable)),
	}
	s.room = s.amounts(t.Allocatable)
	for _, pod := range daemons {
		if s.misfit(pod) == "" {
			s.room.subtract(s.requests(pod))
		}
	}
	return s
}

func (s shape) amounts(list v1.ResourceList) amounts {
	// Value and MilliValue overflow for absurd quantities.
	const limit = 1 << 52
	a := make(amounts, len(s.resources))
	for i, name := range s.resources {
		switch quantity := list[name]; {
		case quantity.CmpInt64(limit) > 0:
			a[i] = limit
		case name == v1.ResourceCPU:
			a[i] = quantity.MilliValue()
		default:
			a[i] = quantity.Value()
		}
	}
	return a
}

// requestsOf returns what the scheduler reserves for a pod.
func requestsOf(pod *v1.Pod) v1.ResourceList {
	requests := resourcehelpers.PodRequests(pod, resourcehelpers.PodResourcesOptions{})
	requests[v1.ResourcePods] = *resource.NewQuantity(1, resource.DecimalSI)
	return requests
}

func (s shape) requests(pod *v1.Pod) amounts { return s.amounts(requestsOf(pod)) }

// roomAfter returns the template's room after the workloads among pods.
func (s shape) roomAfter(pods []*v1.Pod) amounts {
	room := slices.Clone(s.room)
	for _, pod := range pods {
		if isWorkload(pod) {
			room.subtract(s.requests(pod))
		}
	}
	return room
}

// roomOn returns the room on a real node.
func (s shape) roomOn(node *v1.Node, pods []*v1.Pod) amounts {
	room := s.amounts(node.Status.Allocatable)
	for _, pod := range pods {
		room.subtract(s.requests(pod))
	}
	return room
}

// offeredBy reports whether a node has some of each of the template's resources. node may be nil.
func (s shape) offeredBy(node *v1.Node) bool {
	return node != nil && !slices.Contains(s.amounts(node.Status.Allocatable), 0)
}

// misfit returns why a pod cannot run on a new machine, or "".
func (s shape) misfit(pod *v1.Pod) string {
	if taint := untolerated(pod, s.node); taint != "" {
		return "the pod does not tolerate the taint " + taint
	}
	if matches, _ := nodeaffinity.GetRequiredNodeAffinity(pod).Match(s.node); !matches { // an invalid term matches no node
		return "the pod's node selector or node affinity does not match the pool's labels"
	}
	requests := requestsOf(pod)
	wanted := s.amounts(requests)
	for _, name := range slices.Sorted(maps.Keys(requests)) {
		switch quantity, i := requests[name], slices.Index(s.resources, name); {
		case quantity.IsZero(), i < 0 && name == v1.ResourceEphemeralStorage:
		case i < 0:
			return fmt.Sprintf("the pod requests %s, which the pool's machines do not have", name)
		case wanted[i] > s.room[i]:
			room := resource.NewQuantity(max(s.room[i], 0), resource.BinarySI)
			if name == v1.ResourceCPU {
				room = resource.NewMilliQuantity(max(s.room[i], 0), resource.DecimalSI)
			}
			return fmt.Sprintf("the pod requests %s=%s, but a machine has %s after reservations and DaemonSets", name, quantity.String(), room)
		}
	}
	return ""
}

// untolerated returns a taint that keeps a pod off a node, or "". The taint that mirrors a cordon is left to the caller.
func untolerated(pod *v1.Pod, node *v1.Node) string {
	taint, found := corev1helpers.FindMatchingUntoleratedTaint(klog.Logger{}, node.Spec.Taints, pod.Spec.Tolerations, func(t *v1.Taint) bool {
		return t.Effect != v1.TaintEffectPreferNoSchedule && t.Key != v1.TaintNodeUnschedulable
	}, true)
	if !found {
		return ""
	}
	return taint.ToString()
}
