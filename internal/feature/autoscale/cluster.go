// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/fit"
)

// cluster is what the scheduler knows.
type cluster struct {
	// nodes has all Nodes, ordered by name, and pods the unfinished pods that are bound to or nominated for one.
	nodes []*v1.Node
	pods  []*v1.Pod

	objects        fit.Objects
	limitRanges    []*v1.LimitRange
	runtimeClasses []*nodev1.RuntimeClass
	// budgets and controllers are empty unless consolidation is on.
	budgets     []*policyv1.PodDisruptionBudget
	controllers []*controller
	// unreadable names the resources that the autoscaler may not list, as under the RBAC permissions of an earlier release.
	unreadable []string
}

// simulate returns a new simulation of the cluster. The members' Nodes and pods override the cache, because they may be fresh reads.
func (d *decision) simulate() *fit.Cluster {
	objects := d.cluster.objects
	objects.Volumes = d.simulatedVolumes()
	sim := fit.New(d.cluster.nodes, d.cluster.pods, objects)
	for _, name := range d.names {
		if view := d.members[name]; view.node != nil && (sim.Node(view.node.Name) != view.node || d.machines[name].Phase != running) {
			sim.AddNode(view.node, view.pods...)
		}
	}
	return sim
}

// simulateCordon cordons a node of a simulation, with the taint that the node controller adds.
func simulateCordon(sim *fit.Cluster, name string) {
	if sim.Node(name) == nil {
		return
	}
	node := uncordoned(sim.Node(name))
	node.Spec.Unschedulable = true
	node.Spec.Taints = append(node.Spec.Taints, v1.Taint{Key: v1.TaintNodeUnschedulable, Effect: v1.TaintEffectNoSchedule})
	sim.AddNode(node, sim.Pods(name)...)
}

// uncordoned returns a shallow copy of a Node without its cordon, for a simulation.
func uncordoned(cordoned *v1.Node) *v1.Node {
	node := new(*cordoned)
	node.Spec.Unschedulable = false
	node.Spec.Taints = slices.DeleteFunc(slices.Clone(node.Spec.Taints), func(t v1.Taint) bool { return t.Key == v1.TaintNodeUnschedulable })
	return node
}
