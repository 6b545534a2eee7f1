// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"cmp"
	"maps"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	// stallTime is how long a consolidation may be unable to evict its next pod, and how long a pod may outlast its grace period.
	stallTime = time.Minute
	// replaceTime is how long a replacement may take to become Ready, which is a Deployment's default progress deadline.
	replaceTime     = 10 * time.Minute
	maxAwaitedGrace = time.Hour
	// endpointTime is how long the proxies get to learn of a replacement before the next pod is evicted.
	endpointTime = 4 * time.Second

	// A failed consolidation delays its machine. If it has cost a replica, it also delays that controller's pods on every machine, for longer.
	consolidationBackoff, maxConsolidationBackoff = 5 * time.Minute, 2 * time.Hour
	replicaBackoff, maxReplicaBackoff             = 30 * time.Minute, 24 * time.Hour
)

// consolidation records the progress of emptying a busy machine, which is in the phase draining meanwhile. Its pods are evicted one by one, each when the
// replacement of the previous one is available, so that a Service keeps its other endpoints without a PodDisruptionBudget.
type consolidation struct {
	Started time.Time `json:"started"`
	// Progress is when the last eviction was decided, or its replacement became available.
	Progress time.Time `json:"progress"`
	// Evicted is the pod whose replacement is awaited.
	Evicted evicted `json:"evicted,omitzero"`
	// Ended is set once the consolidation is given up. The record stays while the scheduler puts pods back on the node.
	Ended time.Time `json:"ended,omitzero"`
}

type evicted struct {
	Name  string    `json:"name"`
	UID   types.UID `json:"uid"`
	Group string    `json:"group"`
	// Before counts the group's pods before the eviction, and Left those that it leaves on the machine.
	Before replicas `json:"before,omitzero"`
	Left   int      `json:"left,omitempty"`
	// Controlled is true if the group's controller was watched, so that its absence means that it has been deleted.
	Controlled bool `json:"controlled,omitempty"`
	// Deadline is when the replacement must be available. It includes the grace period, which a StatefulSet waits for.
	Deadline time.Time `json:"deadline"`
}

func (m machine) consolidating() bool {
	return m.Phase == draining && !m.Move.Started.IsZero() && m.Move.Ended.IsZero()
}

// emptied reports whether a consolidation is complete: the machine has no workload, and the last replacement is available.
func (m machine) emptied(view member) bool {
	return m.consolidating() && !view.busy() && m.Move.Evicted.UID == ""
}

// find returns the evicted pod if it still exists.
func (e evicted) find(view member) *v1.Pod {
	if i := slices.IndexFunc(view.pods, func(pod *v1.Pod) bool { return e.UID != "" && pod.UID == e.UID }); i >= 0 {
		return view.pods[i]
	}
	return nil
}

func countGroup(pods []*v1.Pod, group string) (n int) {
	for _, pod := range pods {
		if pod.DeletionTimestamp == nil && groupOf(pod) == group {
			n++
		}
	}
	return n
}

func (d *decision) startConsolidation(name string) {
	m := d.machines[name]
	m.beginConsolidation(d.now)
	d.machines[name] = m
	d.notify(v1.EventTypeNormal, "Consolidating", "Draining machine %s, because its pods have fitted on other nodes for %s", name, d.ConsolidateAfter)
}

// failConsolidation gives up a consolidation, which uncordons the node.
func (d *decision) failConsolidation(name, why string) {
	m := d.machines[name]
	m.failConsolidation(d.now)
	d.machines[name] = m
	d.notify(v1.EventTypeWarning, "ConsolidationFailed", "Machine %s is kept, because %s", name, why)
}

// failReplacement is failConsolidation for an evicted pod that got no proper replacement.
func (d *decision) failReplacement(name, why string) {
	e, backoffs := d.machines[name].Move.Evicted, d.plan.state.Moves
	backoffs[e.Group] = backoffs[e.Group].fail(d.now, replicaBackoff, maxReplicaBackoff)
	d.failConsolidation(name, "the replacement of pod "+e.Name+" "+why)
}

// followConsolidations judges what has become of the consolidations. It precedes scaleUp, from which it withholds the pods that an uncordon satisfies.
func (d *decision) followConsolidations() {
	d.plan.state.Moves = map[string]retry{}
	maps.Copy(d.plan.state.Moves, d.state.Moves)
	// A backoff is remembered beyond its end, so that the next one is longer.
	maps.DeleteFunc(d.plan.state.Moves, func(_ string, b retry) bool { return d.lasted(b.Until, maxReplicaBackoff) })
	for _, name := range d.names {
		m, view := d.machines[name], d.members[name]
		switch {
		case m.Move.Started.IsZero() || m.Phase == deleting:
		case !m.Move.Ended.IsZero():
			d.followEndedConsolidation(name)
		case m.Phase != draining || d.ConsolidateAfter <= 0:
			m.cancelConsolidation()
			d.machines[name] = m
		case !view.connected():
			d.failConsolidation(name, "its node is no longer Ready")
		case d.paused():
			d.failConsolidation(name, "most of the pool's hosts have failed")
		default:
			d.followEviction(name)
			if pod := d.reserve(name); pod != nil && d.machines[name].consolidating() {
				d.failConsolidation(name, "the Pending pod "+podName(pod)+" needs it")
			}
		}
	}
}

func (d *decision) followEndedConsolidation(name string) {
	m, view := d.machines[name], d.members[name]
	// The replacement may need the room of the evicted pod.
	if pod := m.Move.Evicted.find(view); pod != nil && pod.DeletionTimestamp != nil && d.now.Before(pod.DeletionTimestamp.Time) {
		m.Move.Ended = d.now
	}
	if d.lasted(m.Move.Ended, settleTime) || !view.connected() {
		m.Move = consolidation{}
	} else {
		d.reserve(name)
	}
	d.machines[name] = m
}

// reserve withholds the pods from scaleUp that have become Pending during a consolidation and fit on its node. It returns one of them, or nil.
func (d *decision) reserve(name string) (reserved *v1.Pod) {
	view, start := d.members[name], d.machines[name].Move.Started.Add(-bindTime)
	isNew := func(pod *v1.Pod) bool { return !d.belowCutoff(pod) && !unschedulableSince(pod).Before(start) }
	adminCordon := view.node.Spec.Unschedulable && !metav1.HasAnnotation(view.node.ObjectMeta, annotationCordon)
	if adminCordon || !slices.ContainsFunc(d.pending, isNew) {
		return nil
	}
	node := uncordoned(view.node)
	sim := d.simulate()
	sim.AddNode(node, slices.DeleteFunc(view.indispensable(), isTerminating)...)
	d.pending = slices.DeleteFunc(slices.Clone(d.pending), func(pod *v1.Pod) bool {
		if !isNew(pod) || sim.FirstFit(pod, []string{node.Name}) < 0 {
			return false
		}
		sim.Place(pod, node.Name)
		reserved = pod
		return true
	})
	return reserved
}

// followEviction completes the last eviction once its replacement is available, or fails the consolidation.
func (d *decision) followEviction(name string) {
	m, view := d.machines[name], d.members[name]
	e := m.Move.Evicted
	old := e.find(view)
	if e.UID == "" || old != nil && old.DeletionTimestamp == nil {
		return
	}
	rules := newDisruptions(d.cluster, d.volumes, d.now)
	siblings, count, want := rules.groups[e.Group], rules.replicasOf(e.Group), e.Before
	if owner := rules.controllers[e.Group]; owner != nil { // the controller may have been scaled down
		want = replicas{Bound: min(want.Bound, owner.desired), Ready: min(want.Ready, owner.desired)}
	} else if e.Controlled {
		want = replicas{}
	}
	// The watch may lag behind the fresh read of the node's pods.
	stale := slices.ContainsFunc(siblings, func(pod *v1.Pod) bool { return pod.UID == e.UID })
	switch {
	case slices.ContainsFunc(d.pending, func(pod *v1.Pod) bool { return groupOf(pod) == e.Group }) && count.Bound < want.Bound:
		d.failReplacement(name, "fits on no other node")
	case countGroup(view.pods, e.Group) > e.Left:
		d.failReplacement(name, "has returned to it")
	case d.onNewNode(siblings, m.Move.Progress):
		d.failReplacement(name, "has needed a new node")
	case !stale && count.Bound >= want.Bound && count.Ready >= want.Ready:
		m.Move.Evicted, m.Move.Progress = evicted{}, d.now
		d.machines[name] = m
	case d.now.After(e.Deadline):
		d.failReplacement(name, "is not Ready after "+replaceTime.String())
	}
}

// onNewNode reports whether one of pods runs on a Node that was created after a time.
func (d *decision) onNewNode(pods []*v1.Pod, after time.Time) bool {
	return slices.ContainsFunc(d.cluster.nodes, func(node *v1.Node) bool {
		return node.CreationTimestamp.After(after) && slices.ContainsFunc(pods, func(pod *v1.Pod) bool { return pod.Spec.NodeName == node.Name })
	})
}

// continueConsolidation evicts the next pod of a machine if nothing speaks against it. It checks the machine again before each eviction.
func (c *consolidator) continueConsolidation(name string, needed bool) {
	m, view := c.machines[name], c.members[name]
	awaited := m.Move.Evicted.find(view)
	denied := awaited != nil && awaited.DeletionTimestamp == nil
	switch {
	case needed:
		c.failConsolidation(name, "Pending pods need it")
		return
	case m.Move.Evicted.UID != "" && !denied, !view.busy():
		return
	}
	pods, why := c.assess(name)
	if why != "" {
		c.failConsolidation(name, why)
		return
	}
	if len(pods) == 0 {
		c.awaitTermination(name)
		return
	}
	if rival := c.rival(); rival != "" && m.Move.Progress.Equal(m.Move.Started) {
		why = "node " + rival + " of another pool is consolidated first"
		if rival < view.node.Name { // both have started at once, and one yields
			m.cancelConsolidation()
			c.machines[name], c.obstacles[name] = m, why
			return
		}
	}
	if m.Cordoned.IsZero() {
		why = "its node could not be cordoned"
	}
	why = cmp.Or(why, c.deferral(pods))
	switch stalled := c.lasted(m.Move.Progress, stallTime); {
	case stalled && why != "":
		c.failConsolidation(name, why)
	case stalled && denied:
		c.failConsolidation(name, "the eviction of pod "+podName(awaited)+" is denied")
	case why != "":
	case denied:
		c.plan.evict = append(c.plan.evict, eviction{pod: awaited})
	case c.lasted(m.Cordoned, bindTime) && c.lasted(m.Move.Progress, endpointTime):
		c.evict(name, pods[0])
	}
}

// awaitTermination fails a consolidation if a pod outlasts its grace period.
func (c *consolidator) awaitTermination(name string) {
	for _, pod := range c.members[name].workloads {
		if c.lasted(pod.DeletionTimestamp.Time, stallTime) {
			c.failConsolidation(name, "pod "+podName(pod)+" does not terminate")
			return
		}
	}
}

func (c *consolidator) evict(name string, pod *v1.Pod) {
	m, group := c.machines[name], groupOf(pod)
	e := evicted{Name: podName(pod), UID: pod.UID, Group: group, Left: countGroup(c.members[name].pods, group) - 1}
	e.Deadline = c.now.Add(gracePeriod(pod, maxAwaitedGrace) + replaceTime)
	if group != string(pod.UID) { // nothing replaces a pod without a controller
		e.Before, e.Controlled = c.rules.replicasOf(group), c.rules.controllers[group] != nil
	}
	m.Move.Evicted, m.Move.Progress = e, c.now
	c.machines[name] = m
	c.plan.evict = append(c.plan.evict, eviction{pod: pod})
}
