// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/fit"
	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
)

// maxPlacements limits the pods that one step simulates. The machines with the most pods wait until the others are gone.
const maxPlacements = 5000

// consolidator is the work in progress of consolidate.
type consolidator struct {
	*decision
	rules *disruptions
	sim   *fit.Cluster
	// preempted has the expendable pods, which sim lacks, because the scheduler preempts them for any other.
	preempted []*v1.Pod
	// ordinary and own name the Nodes outside and inside the pool that may take pods.
	ordinary, own []string
	// staying counts the machines that stay, and placements the pods that were simulated.
	staying, placements int
}

// reschedulablePods returns the pods that must get another node before their machine is deleted.
func reschedulablePods(view member) []*v1.Pod {
	return slices.DeleteFunc(slices.Clone(view.workloads), isTerminating)
}

// keptBecause returns a clause that says why a busy machine is kept. It is valid once the decision is complete.
func (d *decision) keptBecause(name string) string {
	if d.machines[name].consolidating() {
		return "its pods are moving to other nodes"
	}
	if why := d.obstacles[name]; why != "" {
		return why
	}
	switch n := len(reschedulablePods(d.members[name])); n {
	case 0:
		return "its pods are terminating"
	case 1:
		return "it runs 1 pod"
	default:
		return fmt.Sprintf("it runs %d pods", n)
	}
}

// stays reports whether a machine is a working node that scaleDown keeps.
func (d *decision) stays(name string) bool {
	view := d.members[name]
	return d.machines[name].Phase != deleting && view.connected() && (view.busy() || d.machines[name].protected())
}

// consolidate continues the consolidation of a machine's pods, or starts one. needed has the machines that pending pods wait for.
func (d *decision) consolidate(needed map[string]bool) {
	d.obstacles = map[string]string{}
	var candidates []string
	consolidating, counts := "", map[string]int{}
	for _, name := range d.names {
		m := d.machines[name]
		counts[name] = len(reschedulablePods(d.members[name]))
		if m.consolidating() {
			consolidating = name
		} else if d.ConsolidateAfter > 0 && d.stays(name) && m.Settled && counts[name] > 0 {
			candidates = append(candidates, name)
			continue
		}
		m.Movable = time.Time{}
		d.machines[name] = m
	}
	if consolidating == "" && len(candidates) == 0 {
		return
	}
	c := d.newConsolidator()
	if consolidating != "" && !d.unverified(consolidating) {
		c.continueConsolidation(consolidating, needed[consolidating])
	}
	slices.SortStableFunc(candidates, func(a, b string) int { return cmp.Compare(counts[a], counts[b]) })
	occupied := d.occupied(needed)
	for _, name := range candidates {
		pods, why := c.trackConsolidatable(name)
		why = cmp.Or(why, occupied)
		if why == "" && d.unverified(name) {
			why = "the autoscaler has only just started"
		}
		if why == "" {
			why = c.deferral(pods)
		}
		if why == "" {
			d.startConsolidation(name)
			occupied = d.occupied(needed)
		}
		d.obstacles[name] = why
	}
}

// occupied returns why no move may start now, or "".
func (d *decision) occupied(needed map[string]bool) string {
	for _, name := range d.names {
		if m := d.machines[name]; !m.Move.Started.IsZero() && !m.Deleted {
			return "machine " + name + " is consolidated first"
		}
	}
	if rival := d.rival(); rival != "" {
		return "node " + rival + " of another pool is consolidated first"
	}
	if len(needed)+len(d.plan.create) > 0 {
		return "the pool is scaling up"
	}
	return ""
}

// rival returns the first Node that another pool's autoscaler is emptying, or "". Two consolidations would count on the same room, and might
// evict the replicas of one controller together.
func (d *decision) rival() string {
	own := map[string]bool{}
	for _, name := range d.cordoned {
		own[name] = true
	}
	for _, node := range d.cluster.nodes {
		if !own[node.Name] && node.Spec.Unschedulable && metav1.HasAnnotation(node.ObjectMeta, annotationCordon) &&
			slices.ContainsFunc(d.cluster.pods, func(pod *v1.Pod) bool {
				return pod.Spec.NodeName == node.Name && d.keepsMachine(pod, d.now) && !isTerminating(pod)
			}) {
			return node.Name
		}
	}
	return ""
}

func (d *decision) newConsolidator() *consolidator {
	c := &consolidator{decision: d, rules: newDisruptions(d.cluster, d.volumes, d.now), sim: d.simulate()}
	for _, pod := range d.cluster.pods {
		if d.expendable(pod, d.now) {
			c.sim.Unplace(pod, assignedNode(pod))
			c.preempted = append(c.preempted, pod)
		}
	}
	for _, name := range d.names {
		if view := d.members[name]; view.connected() && !d.stays(name) { // scaleDown cordons the idle machines during a consolidation
			simulateCordon(c.sim, view.node.Name)
		}
	}
	for _, node := range d.cluster.nodes {
		if !metav1.HasLabel(node.ObjectMeta, poolstore.LabelPool) && (member{node: node}).ready() {
			c.ordinary = append(c.ordinary, node.Name)
		}
	}
	for name, view := range d.members {
		// A host without a record has joined by hand. Rescheduling pods onto an idle machine would only keep that one instead.
		if m, recorded := d.machines[name]; !recorded && view.connected() || m.Phase == running && d.stays(name) {
			c.own = append(c.own, view.node.Name)
		}
	}
	c.staying = len(slices.DeleteFunc(slices.Clone(d.names), func(name string) bool { return !d.stays(name) }))
	slices.Sort(c.own)
	return c
}

// trackConsolidatable updates the time since which a machine's pods have fitted elsewhere, which a new pod restarts. It returns the pods once
// that time suffices.
func (c *consolidator) trackConsolidatable(name string) (pods []*v1.Pod, why string) {
	m := c.machines[name]
	pods, why = c.assess(name)
	m.Movable = c.since(why == "", m.Movable)
	for _, pod := range pods {
		m.Movable = latest(m.Movable, scheduledAt(pod))
	}
	c.machines[name] = m
	if why == "" && !c.lasted(m.Movable, c.ConsolidateAfter) {
		return nil, "its pods fit elsewhere, and move at " + timestamp(m.Movable.Add(c.ConsolidateAfter))
	}
	return pods, why
}

// assess returns a machine's pods in the order of their eviction, or why they cannot all be rescheduled.
func (c *consolidator) assess(name string) (pods []*v1.Pod, why string) {
	view := c.members[name]
	if why := cmp.Or(c.machineObstacle(name), c.podObstacle(view)); why != "" {
		return nil, why
	}
	if c.placements >= maxPlacements {
		return nil, "machines with fewer pods are consolidated first"
	}
	pods = c.inEvictionOrder(reschedulablePods(view))
	if why := c.simulateDrain(name, pods); why != "" {
		return nil, why
	}
	return pods, ""
}

// simulateDrain cordons a machine's node and reschedules its pods in order. It returns why one of them cannot be rescheduled, or "".
func (c *consolidator) simulateDrain(name string, pods []*v1.Pod) string {
	m, node := c.machines[name], c.members[name].node.Name
	begun := m.consolidating() && m.Move.Progress.After(m.Move.Started)
	defer c.sim.Undo(c.sim.Mark())
	if slices.ContainsFunc(pods, neverPreempts) {
		for _, pod := range c.preempted {
			c.sim.Place(pod, assignedNode(pod))
		}
	}
	held := map[*v1.Pod]fit.Preferences{}
	for _, pod := range pods {
		if !begun { // a preference that holds only halfway through the consolidation must not stop it
			held[pod] = c.sim.Held(pod, node)
		}
	}
	simulateCordon(c.sim, node)
	machines := slices.DeleteFunc(slices.Clone(c.own), func(other string) bool { return other == node })
	destinations := map[*v1.Pod]string{}
	for _, pod := range pods {
		c.placements++
		c.sim.Unplace(pod, node)
		// If an ordinary node has room, the machines' PreferNoSchedule taint outweighs the pod's preferences.
		nodes := slices.Concat(c.sim.Satisfying(held[pod], c.ordinary), c.ordinary, c.sim.Satisfying(held[pod], machines), machines)
		i := c.sim.FirstFit(pod, nodes)
		if i < 0 {
			return "pod " + podName(pod) + " fits on no other node"
		}
		destinations[pod] = nodes[i]
		c.sim.Place(pod, nodes[i])
	}
	for _, pod := range pods {
		c.sim.Unplace(pod, destinations[pod])
		if len(c.sim.Satisfying(held[pod], []string{destinations[pod]})) == 0 {
			return "a move of pod " + podName(pod) + " would break a scheduling preference"
		}
		c.sim.Place(pod, destinations[pod])
	}
	return ""
}

func neverPreempts(pod *v1.Pod) bool {
	return pod.Spec.PreemptionPolicy != nil && *pod.Spec.PreemptionPolicy == v1.PreemptNever
}

func assignedNode(pod *v1.Pod) string { return cmp.Or(pod.Spec.NodeName, pod.Status.NominatedNodeName) }

func (c *consolidator) machineObstacle(name string) string {
	switch m := c.machines[name]; {
	case len(c.cluster.unreadable) > 0:
		return "consolidation needs the RBAC permission to list and watch " + strings.Join(c.cluster.unreadable, ", ")
	case m.protected():
		return m.protection()
	case !c.listed[name]:
		return "the driver does not list it"
	case c.now.Before(m.Moves.Until):
		return "its last consolidation failed; the next attempt is at " + timestamp(m.Moves.Until)
	case c.Min > 0 && c.staying <= c.Min:
		return fmt.Sprintf("the pool's minimum is %d", c.Min)
	}
	return ""
}

// podObstacle names the first pod by name that keeps its machine, so that the reason is the same in each step.
func (c *consolidator) podObstacle(view member) (first string) {
	for _, pod := range view.indispensable() {
		if pod.DeletionTimestamp != nil {
			continue
		}
		why := c.rules.pins(pod)
		if until := c.plan.state.Moves[groupOf(pod)].Until; why == "" && c.now.Before(until) {
			why = "belongs to a controller whose last move failed; the next attempt is at " + timestamp(until)
		}
		if why == "" {
			continue
		}
		why = "pod " + podName(pod) + " " + why
		if first == "" || why < first {
			first = why
		}
	}
	return first
}

// deferral returns why the evictions must wait, or "". Unlike an obstacle of assess, such a reason is expected after each eviction.
func (c *consolidator) deferral(pods []*v1.Pod) string {
	for _, pod := range pods {
		if why := c.rules.defers(pod); why != "" {
			return "pod " + podName(pod) + " " + why
		}
	}
	return ""
}

// inEvictionOrder puts the pods first whose consolidation is most likely to fail, which spares the others: those that failed before, and large ones.
func (c *consolidator) inEvictionOrder(pods []*v1.Pod) []*v1.Pod {
	keys := make(map[*v1.Pod][]int64, len(pods))
	for _, pod := range pods {
		requests := fit.Requests(pod)
		keys[pod] = []int64{int64(c.plan.state.Moves[groupOf(pod)].Failures), requests.Cpu().MilliValue(), requests.Memory().Value()}
	}
	slices.SortFunc(pods, func(a, b *v1.Pod) int { return cmp.Or(slices.Compare(keys[b], keys[a]), cmp.Compare(a.UID, b.UID)) })
	return pods
}
