// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import "time"

const (
	// listLag is how long a newly created machine may take to appear in the driver's list.
	listLag = time.Minute
	// vanishTime is how long a machine must be missing from the driver's list to count as gone. It outlasts a brief fault of the cloud's API,
	// because freeing its slot and deleting a machine cannot be undone. neverListedTime applies instead if it was never listed and never
	// joined.
	vanishTime, neverListedTime = 3 * time.Minute, 30 * time.Second
	// noticeTime is an upper bound on the time that the pool takes to report a lost host as disconnected.
	noticeTime = 2 * time.Minute
	// settleTime is how long the scheduler gets to use a new node, and bindTime how long a binding may be in flight after a cordon.
	settleTime = 30 * time.Second
	bindTime   = 4 * time.Second
	// period is the longest time between two iterations (steps) of the autoscaler's loop, and shortPeriod the shortest.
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
	// SpareSlots, if positive, makes the autoscaler set the replicas of the pool's StatefulSet, so that this many free slots have a pod.
	SpareSlots int
	// ShutdownAfter, if positive, is how long a new machine may run without a link before it shuts itself down.
	ShutdownAfter time.Duration
}

// decide returns the next state and the effects that lead to it. It is pure.
func decide(policy Policy, o observation) plan {
	in := newSnapshot(policy, o)
	machines := newMachineSet(in)
	verifier := newVerifier(in)
	p := &plan{state: o.state, counts: map[string]int{}, next: period}
	if o.listed == nil {
		for _, pod := range o.pending {
			p.reject(in.Pool, pod, "its driver fails to list the machines")
		}
	} else {
		reconcile(in, machines, verifier, p)
	}
	p.protections = changedProtections(in, machines)
	if o.slots != nil {
		slots := slotScaler{in: in, machines: machines, plan: p}
		slots.scale()
	}
	p.offer = makeOffer(in, machines, p.verdicts)
	p.verification = verifier.current
	p.state.Version = stateVersion
	p.state.Machines = machines.records()
	for _, m := range machines.all {
		p.counts[m.state()]++
	}
	return *p
}

// reconcile runs each stage of a scaling decision once. The order matters, because each stage sees the earlier stages' changes to the
// machine records and the plan.
func reconcile(in *snapshot, machines *machineSet, verifier *verifier, p *plan) {
	tracker := tracker{in: in, machines: machines, verifier: verifier, plan: p}
	tracker.trackInstallation()
	tracker.adopt()
	listIncomplete := tracker.track()

	outages := outageDetector{in: in, machines: machines, plan: p}
	outages.updatePause()

	failures := failureHandler{in: in, verifier: verifier, plan: p, listIncomplete: listIncomplete}
	for _, m := range machines.all {
		failures.handle(m)
	}

	monitor := consolidationMonitor{in: in, machines: machines, plan: p, pending: in.pending}
	pending := monitor.follow()

	launcher := &launcher{in: in, machines: machines, verifier: verifier, plan: p}
	provisioner := provisioner{in: in, machines: machines, launcher: launcher, plan: p}
	needed := provisioner.scaleUp(pending)

	var obstacles map[string]string
	remover := idleRemover{in: in, machines: machines, verifier: verifier, plan: p}
	if p.state.Pause.active(in.now) {
		launcher.probe()
		remover.cancelDrains()
	} else {
		consolidator := consolidator{in: in, machines: machines, verifier: verifier, plan: p, needed: needed}
		obstacles = consolidator.consolidate()
		remover.scaleDown(needed)
	}

	terminator := terminator{in: in, machines: machines, verifier: verifier, plan: p}
	terminator.planEffects()

	explainer := explainer{in: in, machines: machines, verifier: verifier, pause: p.state.Pause, needed: needed, obstacles: obstacles}
	p.stranded = explainer.explain()
}
