// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"fmt"
	"maps"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
)

const (
	// listLag is how long after a call of create the list may lack the machine.
	listLag = time.Minute
	// vanishTime is how long the list must lack a machine until it counts as gone. It outlasts a brief fault of the cloud's API, because
	// the release and the deletion cannot be undone. noShowTime replaces it for a machine that has never been listed and never joined.
	vanishTime, noShowTime = 3 * time.Minute, 30 * time.Second
	// noticeTime exceeds the time that the pool takes to notice a vanished host.
	noticeTime = 2 * time.Minute
	// settleTime is how long the scheduler gets to use a new node, and bindTime how long a binding may be in flight after a cordon.
	settleTime = 30 * time.Second
	bindTime   = 4 * time.Second
	// period is the longest time between two steps, and shortPeriod the shortest.
	period      = 10 * time.Second
	shortPeriod = 2 * time.Second

	createBackoff, maxCreateBackoff = 30 * time.Second, 30 * time.Minute
	deleteBackoff, maxDeleteBackoff = 30 * time.Second, 15 * time.Minute
	groupBackoff, maxGroupBackoff   = 5 * time.Minute, 2 * time.Hour
)

// Policy is the part of the Options on which decisions depend.
type Policy struct {
	Pool                                               string
	Min, Max                                           int
	IdleTime, ScaleUpDelay, JoinTimeout, DriverTimeout time.Duration
	Template                                           Template
	// ConsolidateAfter is how long a machine's pods must fit elsewhere until they are evicted. Zero turns consolidation off.
	ConsolidateAfter time.Duration
	// PriorityCutoff is the least priority of a pod that starts or keeps a machine.
	PriorityCutoff int32
	// DeleteLocalVolumes is the consent to delete a machine that has the data of a bound PersistentVolume.
	DeleteLocalVolumes bool
}

// observation is the input of a decision. Its parts were read in the order of the fields.
type observation struct {
	state state
	// results holds, by machine, the outcomes of the driver calls since the state was stored. A restart loses them.
	results      map[string]result
	verification verification
	// listed holds the names with the pool's prefix from a call of list that began at listedAt. It is nil if the call failed.
	listedAt time.Time
	listed   map[string]bool
	now      time.Time
	// members holds, by machine, what the pool knows. It also has the claims of hosts that are not the autoscaler's.
	members   map[string]member
	freeSlots int
	// kept has the free slots that admit no host because of a volume. reusable names the Nodes of those that admit one despite a volume.
	kept     []int
	reusable []string
	// otherTag is the tag of a claim's machine, if that is not this autoscaler's.
	otherTag string
	// unexplained is true if a Node of the pool runs pods, but has no claim that identifies its host.
	unexplained bool
	pending     []*v1.Pod
	daemons     []*v1.Pod
	cluster     cluster
	order       order
	// cordoned lists the Nodes that have the autoscaler's cordon.
	cordoned []string
	// newNames are unused names for the machines of this step.
	newNames []string
}

type result int

const (
	created result = iota + 1
	createFailed
	deleted
	deleteFailed
)

// member is the pool's and the cluster's view of one machine.
type member struct {
	// token is true if the machine's single-use token exists, and used if a host has joined with it.
	token, used bool
	// released is true if the pool has recorded a release of the machine's claim.
	released bool
	// claims are the active claims. There are several only while two hosts compete for the token.
	claims []claim
	// named is true if a claim names the machine, which no claim of a host that joined by hand does.
	named bool
	// nodeName is empty without a claim. absent is true if the slot's pod reports the host as disconnected.
	nodeName string
	absent   bool
	// wasConnected is true if the absent host has been connected to the slot's current pod.
	wasConnected bool
	// awaited is true while a new pod of the slot waits for the Node to be Ready again.
	awaited bool
	// node is nil unless a claim's Node exists. It and pods are fresh reads if the record's phase is not running.
	node *v1.Node
	pods []*v1.Pod
	// workloads are the pods that keep the machine. Policy.withWorkloads sets them.
	workloads []*v1.Pod
	// lastBusy is when a workload was last seen on the node, which covers the pods that come and go between two steps.
	lastBusy time.Time
	// ended has the pods with claims that have recently ended on the node.
	ended []*v1.Pod
}

type claim struct {
	slot int
	id   string
}

// plan is the output of a decision. Its effects may be executed only after its state has been stored.
type plan struct {
	state        state
	verification verification
	// create and remove name machines. A removal deletes the token, releases the claims and then calls delete.
	create, remove []string
	// release is like remove without the call of delete. reuse has the kept slots that the next host may take.
	release []string
	reuse   []int
	// cordon and uncordon name Nodes.
	cordon, uncordon []string
	// taint and untaint have the Nodes that get and lose taintToBeDeleted.
	taint, untaint []*v1.Node
	evict          []eviction
	notices        []notice
	// verdicts explains the decision for each of the pending pods that has waited long enough.
	verdicts []verdict
	// offer is for the other pools. It is zero if there are none.
	offer offer
	// counts has the number of machines by state, and next is the time until the next step.
	counts map[string]int
	next   time.Duration
	// stranded has the machines that only an administrator can end.
	stranded map[string]strandCause
	// joinFailures counts the machines that are deleted because they never joined. listErrors is 1 if the driver's list is incomplete.
	joinFailures, listErrors int
}

// notice is an event about a machine.
type notice struct{ kind, reason, message string }

type verdict struct {
	pod *v1.Pod
	// starting is true if a machine is started for the pod, and deferred if the pod is left to another pool.
	starting, deferred bool
	message            string
}

// decision is the work in progress of decide.
type decision struct {
	Policy
	observation
	plan plan
	// machines is plan.state.Machines, and names has its keys in order.
	machines map[string]machine
	names    []string
	// listDoubted is true if the list lacks a machine whose host is connected, so that it proves the absence of no other.
	listDoubted bool
	// obstacles says, by machine, why consolidation keeps it.
	obstacles map[string]string
	volumes   localVolumes
}

// decide returns the next state and the effects that lead to it. It is pure.
func decide(policy Policy, o observation) plan {
	o.members = policy.withWorkloads(o.members, o.now)
	d := &decision{Policy: policy, observation: o, machines: map[string]machine{}, volumes: newLocalVolumes(o.cluster.objects, o.cluster.nodes)}
	maps.Copy(d.machines, o.state.Machines)
	d.plan = plan{state: o.state, counts: map[string]int{}, next: period}
	d.plan.state.Version, d.plan.state.Machines = stateVersion, d.machines
	d.watchHosts()
	if o.listed == nil {
		for _, pod := range o.pending {
			d.reject(pod, "its driver fails to list the machines")
		}
	} else {
		d.adopt()
		for _, name := range d.names {
			d.track(name)
		}
		d.trackPause()
		for _, name := range d.names {
			d.judge(name)
		}
		d.followConsolidations()
		needed := d.scaleUp()
		if d.paused() {
			d.probe()
			d.cancelDrains()
		} else {
			d.scaleDown(needed)
		}
		d.act()
		d.explain(needed)
	}
	d.makeOffer()
	for name, m := range d.machines {
		d.plan.counts[m.state(d.members[name])]++
	}
	return d.plan
}

func (m machine) state(view member) string {
	switch {
	case m.Phase == deleting:
		return stateDeleting
	case view.ready():
		return stateReady
	case m.Ready.IsZero():
		return stateBooting
	}
	return stateNotReady
}

func (d *decision) notify(kind, reason, format string, args ...any) {
	d.plan.notices = append(d.plan.notices, notice{kind, reason, fmt.Sprintf(format, args...)})
}

// lasted reports whether a condition that began at start, or never if that is zero, has held for duration.
func (d *decision) lasted(start time.Time, duration time.Duration) bool {
	return !start.IsZero() && !d.now.Before(start.Add(duration))
}

// since returns the time at which a condition began, given the previous value, or zero if it does not hold.
func (d *decision) since(holds bool, previous time.Time) time.Time {
	switch {
	case !holds:
		return time.Time{}
	case previous.IsZero():
		return d.now
	}
	return previous
}

// adopt adds a record for each machine that the list, a token or a claim names. Its timeouts start now, as the state may just have been lost.
func (d *decision) adopt() {
	known := maps.Clone(d.listed)
	for name, view := range d.members {
		known[name] = known[name] || view.token || view.named
	}
	for _, name := range slices.Sorted(maps.Keys(known)) {
		if _, recorded := d.machines[name]; known[name] && !recorded {
			m, view := newMachine(d.now, d.DriverTimeout), d.members[name]
			m.Adopted = view.used || !view.token
			d.machines[name] = m
			if len(view.claims) == 0 { // only the lost record knew whether something protects the machine
				delete(d.plan.verification.verified, name)
			}
			d.notify(v1.EventTypeNormal, "AdoptedMachine", "Machine %s had no record", name)
		}
	}
	d.names = slices.Sorted(maps.Keys(d.machines))
}

// act derives the effects from the phases, so that a later step repeats any that were interrupted.
func (d *decision) act() {
	keep := map[string]bool{}
	for _, name := range d.names {
		m, view := d.machines[name], d.members[name]
		if m.Phase != running && view.node != nil {
			keep[view.node.Name] = true
		}
		if m.Phase != deleting {
			d.cancelShutdown(name)
		}
		switch m.Phase {
		case draining:
			d.plan.next = shortPeriod
			if view.node != nil && !view.node.Spec.Unschedulable {
				d.plan.cordon = append(d.plan.cordon, view.node.Name)
			}
		case deleting:
			if m.protected() && !m.Deleted {
				d.forget(name)
			} else {
				d.continueDeletion(name)
			}
		}
	}
	d.plan.uncordon = slices.DeleteFunc(slices.Clone(d.cordoned), func(node string) bool { return keep[node] })
	if d.DeleteLocalVolumes {
		d.plan.reuse = d.kept
	}
}

// forget frees the slot and drops the record of a protected machine that has vanished. It calls no delete, because the list may be wrong.
func (d *decision) forget(name string) {
	if view := d.members[name]; view.token || len(view.claims) > 0 {
		d.plan.release = append(d.plan.release, name)
		return
	}
	delete(d.machines, name)
	delete(d.plan.verification.verified, name)
}

// continueDeletion repeats the removal of a machine, or drops its record once the machine is gone for good.
func (d *decision) continueDeletion(name string) {
	m, view := d.machines[name], d.members[name]
	remains := d.listed[name] || view.token || len(view.claims) > 0
	// Neither the list nor a successful delete proves that an unlisted machine is gone, so its record stays.
	if m.Unlisted && m.Deleted && !remains {
		return
	}
	// A failed delete is retried only after its backoff.
	if d.now.Before(m.Delete.Until) {
		return
	}
	// Only a call of delete that began when the machine could no longer appear is final.
	if !remains && d.state.Machines[name].Appears.IsZero() && d.results[name] == deleted {
		delete(d.machines, name)
		delete(d.plan.verification.verified, name)
		return
	}
	// The machine may run the pods of a Node whose claim is lost.
	if d.mayBeInUse(view) && !m.Deleted {
		return
	}
	waitingForPods := d.shutDown(name)
	if waitingForPods {
		return
	}
	// If the machine is deleted and nothing of it remains, the final delete waits until the machine can no longer appear.
	mayAppear := !m.Appears.IsZero()
	if remains || !mayAppear || !m.Deleted {
		d.plan.remove = append(d.plan.remove, name)
	}
}
