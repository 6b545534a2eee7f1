// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kubeletapis "k8s.io/kubelet/pkg/apis"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/fit"
	"github.com/tombolo-dev/tombolo/internal/util/nodelabel"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
)

// namePlaceholder stands for a node's own name in a label value of a Template. No valid value has it.
const namePlaceholder = "{node}"

// Template describes the Node of a new machine.
type Template struct {
	Labels map[string]string `json:"labels,omitempty"`
	Taints []v1.Taint        `json:"taints,omitempty"`
	// Allocatable has at least cpu, memory and pods. Without ephemeral-storage, requests for that resource are assumed to fit.
	Allocatable v1.ResourceList `json:"allocatable,omitempty"`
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

// labels returns the labels of a Node: the template's, and the defaults of those that every Tombolo node sets.
func (t Template) labels() map[string]string {
	labels := map[string]string{
		v1.LabelOSStable:                        "linux",
		v1.LabelArchStable:                      "amd64",
		v1.LabelHostname:                        namePlaceholder,
		v1.LabelNodeExcludeBalancers:            "true",
		"node.kubernetes.io/exclude-disruption": "true",
	}
	if len(t.Taints) > 0 {
		labels[nodelabel.VirtualNode] = "true"
	}
	maps.Copy(labels, t.Labels)
	labels[kubeletapis.LabelOS] = cmp.Or(labels[kubeletapis.LabelOS], labels[v1.LabelOSStable])
	labels[kubeletapis.LabelArch] = cmp.Or(labels[kubeletapis.LabelArch], labels[v1.LabelArchStable])
	return labels
}

// node returns the Node that a machine is expected to have.
func (t Template) node(name string) *v1.Node {
	node := &v1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: t.labels()},
		Spec:       v1.NodeSpec{Taints: t.Taints},
		Status:     v1.NodeStatus{Allocatable: v1.ResourceList{v1.ResourceEphemeralStorage: *resource.NewQuantity(math.MaxInt64, resource.BinarySI)}},
	}
	for key, value := range node.Labels {
		node.Labels[key] = strings.ReplaceAll(value, namePlaceholder, name)
	}
	maps.Copy(node.Status.Allocatable, t.Allocatable)
	return node
}

// offeredBy reports whether a node has some of each of the template's resources. node may be nil.
func (t Template) offeredBy(node *v1.Node) bool {
	if node == nil {
		return false
	}
	for name := range t.Allocatable {
		if quantity := node.Status.Allocatable[name]; quantity.IsZero() {
			return false
		}
	}
	return true
}

// templateNodeName is the name of the simulated Node of a machine that does not exist yet. It is not valid for a real Node.
const templateNodeName = "(new)"

// shape is a Template with the DaemonSet pods that run on it.
type shape struct {
	Template
	templateNode *v1.Node
	daemons      []*v1.Pod
}

// newShape combines a node template with those DaemonSet pods that would run on it. daemons must have the admission defaults applied.
func newShape(t Template, daemons []*v1.Pod) shape {
	s := shape{Template: t, templateNode: t.node(templateNodeName)}
	sim := fit.New([]*v1.Node{s.templateNode}, nil, fit.Objects{})
	for _, pod := range daemons {
		// This simulation has only one node, so the pod's volume, spread and pod affinity constraints are assumed to hold.
		alone := *pod
		alone.Spec.Volumes, alone.Spec.TopologySpreadConstraints = nil, nil
		if a := pod.Spec.Affinity; a != nil {
			alone.Spec.Affinity = &v1.Affinity{NodeAffinity: a.NodeAffinity}
		}
		if pod.DeletionTimestamp == nil && sim.Check(&alone, templateNodeName) == nil {
			sim.Place(pod, templateNodeName)
			s.daemons = append(s.daemons, pod)
		}
	}
	return s
}

// expected predicts a booting machine's Node and pods, without the expendable pods. The Node has at least the template's labels and
// resources, so that a pod that does not fit the real Node gets a backoff instead of one more machine.
func (s shape) expected(machine string, view member) (*v1.Node, []*v1.Pod) {
	node := s.node(machine)
	if view.node != nil {
		node = s.node(view.node.Name)
		for key, value := range view.node.Labels {
			if promised, ok := node.Labels[key]; !ok || promised == unknownValue {
				node.Labels[key] = value
			}
		}
		delete(node.Labels, nodelabel.PodsCannotStart) // ignored like the Node's taints
		for name, quantity := range view.node.Status.Allocatable {
			if quantity.Cmp(node.Status.Allocatable[name]) > 0 {
				node.Status.Allocatable[name] = quantity
			}
		}
	}
	pods := view.nonExpendablePods()
	for _, daemon := range s.daemons {
		if !slices.ContainsFunc(view.pods, func(pod *v1.Pod) bool { return metav1.IsControlledBy(pod, daemon) }) {
			pods = append(pods, daemon)
		}
	}
	return node, pods
}
