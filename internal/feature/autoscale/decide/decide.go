// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"slices"
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/inventory"
	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/nodetemplate"
	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
)

const (
	// vanishTime is how long a machine must be missing from the driver's list to count as gone. It outlasts a brief fault of the cloud's API,
	// because freeing its slot and deleting a machine cannot be undone. neverListedTime applies instead if it was never listed and never
	// joined.
	vanishTime, neverListedTime = 3 * time.Minute, 30 * time.Second
	// noticeTime is an upper bound on the time that the pool takes to report a lost host as disconnected.
	noticeTime = 2 * time.Minute
	// settleTime is how long the scheduler gets to use a new node, and bindTime how long a binding may be in flight after a cordon.
	settleTime = 30 * time.Second
	bindTime   = 4 * time.Second
	// Period is the longest time between two iterations (steps) of the autoscaler's loop.
	Period = 10 * time.Second
	// ShortPeriod is the shortest such time.
	ShortPeriod = 2 * time.Second

	createBackoff, maxCreateBackoff = 30 * time.Second, 30 * time.Minute
	deleteBackoff, maxDeleteBackoff = 30 * time.Second, 15 * time.Minute
	groupBackoff, maxGroupBackoff   = 5 * time.Minute, 2 * time.Hour
)

// Policy is the part of the Options on which decisions depend.
type Policy struct {
	Pool                                               string
	Min, Max                                           int
	IdleTime, ScaleUpDelay, JoinTimeout, DriverTimeout time.Duration
	Template                                           nodetemplate.Template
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

// decision is what the stages of a scaling decision share.
type decision struct {
	in       *snapshot
	machines *machineSet
	verifier *verifier
	plan     *Plan
}

// Scaling returns the next state and the effects that lead to it. It is pure.
func Scaling(policy Policy, o Observation) Plan {
	in := newSnapshot(policy, o)
	machines := newMachineSet(in)
	verifier := newVerifier(in)
	p := &Plan{State: o.State, Counts: map[string]int{}, Next: Period}
	d := &decision{in: in, machines: machines, verifier: verifier, plan: p}
	if o.Listed == nil {
		for _, pod := range slices.Concat(o.Pending, in.untried) {
			p.reject(in.Pool, pod, "its driver fails to list the machines")
		}
	} else {
		reconcile(d)
	}
	p.Protections = changedProtections(d)
	if o.Slots != nil {
		slots := slotScaler{decision: d}
		slots.scale()
	}
	p.Offer = makeOffer(in, machines, p)
	p.Verification = verifier.current
	p.State.Version = inventory.StateVersion
	p.State.Machines = machines.records()
	for _, m := range machines.all {
		p.Counts[m.state()]++
		p.AwaitsList = p.AwaitsList || in.awaitsList(m)
	}
	return *p
}

// reconcile runs each stage of a scaling decision once. The order matters, because each stage sees the earlier stages' changes to the
// machine records and the plan.
func reconcile(d *decision) {
	tracker := tracker{decision: d}
	tracker.trackInstallation()
	tracker.adopt()
	listIncomplete := tracker.track()

	outages := outageDetector{decision: d}
	tentative := outages.updatePause()

	failures := failureHandler{decision: d, listIncomplete: listIncomplete}
	for _, m := range d.machines.all {
		failures.handle(m)
	}

	monitor := consolidationMonitor{decision: d, pending: d.in.Pending}
	pending := monitor.follow()

	launcher := &launcher{decision: d}
	provisioner := provisioner{decision: d, launcher: launcher}
	needed := provisioner.scaleUp(pending)

	var obstacles map[string]string
	remover := idleRemover{decision: d}
	if d.plan.State.Pause.Active(d.in.Now) {
		launcher.probe()
		remover.cancelDrains()
	} else {
		consolidator := consolidator{decision: d, needed: needed}
		obstacles = consolidator.consolidate()
		remover.scaleDown(needed)
	}

	tainter := surplusTainter{decision: d, needed: needed}
	tainter.taint()

	terminator := terminator{decision: d}
	terminator.planEffects()

	explainer := explainer{decision: d, needed: needed, obstacles: obstacles}
	d.plan.Stranded = explainer.explain()

	if tentative {
		d.plan.State.Pause = state.Pause{}
	}
}
