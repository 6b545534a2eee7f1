// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/fit"
	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
)

// cluster holds the API objects that the scheduling simulation reads.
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
}

// newSimulation returns a scheduling simulation of the cluster. The Nodes and pods of the pool's machines override the informers' copies,
// because they may have been read directly from the API server.
func newSimulation(in *snapshot, machines *machineSet) *fit.Cluster {
	objects := in.cluster.objects
	objects.Volumes = in.simulatedVolumes()
	sim := fit.New(in.cluster.nodes, in.cluster.pods, objects)
	for _, m := range machines.all {
		if node := m.view.node; node != nil && (sim.Node(node.Name) != node || m.Phase != running) {
			sim.AddNode(node, m.view.pods...)
		}
	}
	return sim
}

// simulatedVolumes returns the PersistentVolumes for the simulation. A volume that is pinned to the Node name of a free, reusable pool slot
// is changed to match every new node, because the next host that joins gets such a slot first.
func (s *snapshot) simulatedVolumes() []*v1.PersistentVolume {
	if len(s.reusable) == 0 {
		return s.cluster.objects.Volumes
	}
	isNew := v1.NodeSelectorRequirement{Key: v1.LabelHostname, Operator: v1.NodeSelectorOpNotIn}
	for _, node := range s.cluster.nodes {
		isNew.Values = append(isNew.Values, node.Labels[v1.LabelHostname])
	}
	terms := []v1.NodeSelectorTerm{{MatchExpressions: []v1.NodeSelectorRequirement{isNew}}}
	volumes := slices.Clone(s.cluster.objects.Volumes)
	for i, volume := range volumes {
		if slices.ContainsFunc(poolstore.NodesNamedBy(volume), func(node string) bool { return slices.Contains(s.reusable, node) }) {
			volumes[i] = new(*volume)
			volumes[i].Spec.NodeAffinity = &v1.VolumeNodeAffinity{Required: &v1.NodeSelector{NodeSelectorTerms: terms}}
		}
	}
	return volumes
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
