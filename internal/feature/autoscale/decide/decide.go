// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/inventory"
	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/nodetemplate"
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

// Scaling returns the next state and the effects that lead to it. It is pure.
func Scaling(policy Policy, o Observation) Plan {
	in := newSnapshot(policy, o)
	machines := newMachineSet(in)
	verifier := newVerifier(in)
	p := &Plan{State: o.State, Counts: map[string]int{}, Next: Period}
	if o.Listed == nil {
		for _, pod := range o.Pending {
			p.reject(in.Pool, pod, "its driver fails to list the machines")
		}
	} else {
		reconcile(in, machines, verifier, p)
	}
	p.Protections = changedProtections(in, machines)
	if o.Slots != nil {
		slots := slotScaler{in: in, machines: machines, plan: p}
		slots.scale()
	}
	p.Offer = makeOffer(in, machines, p.Verdicts)
	p.Verification = verifier.current
	p.State.Version = inventory.StateVersion
	p.State.Machines = machines.records()
	for _, m := range machines.all {
		p.Counts[m.state()]++
	}
	return *p
}

// reconcile runs each stage of a scaling decision once. The order matters, because each stage sees the earlier stages' changes to the
// machine records and the plan.
func reconcile(in *snapshot, machines *machineSet, verifier *verifier, p *Plan) {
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

	monitor := consolidationMonitor{in: in, machines: machines, plan: p, pending: in.Pending}
	pending := monitor.follow()

	launcher := &launcher{in: in, machines: machines, verifier: verifier, plan: p}
	provisioner := provisioner{in: in, machines: machines, launcher: launcher, plan: p}
	needed := provisioner.scaleUp(pending)

	var obstacles map[string]string
	remover := idleRemover{in: in, machines: machines, verifier: verifier, plan: p}
	if p.State.Pause.Active(in.Now) {
		launcher.probe()
		remover.cancelDrains()
	} else {
		consolidator := consolidator{in: in, machines: machines, verifier: verifier, plan: p, needed: needed}
		obstacles = consolidator.consolidate()
		remover.scaleDown(needed)
	}

	terminator := terminator{in: in, machines: machines, verifier: verifier, plan: p}
	terminator.planEffects()

	explainer := explainer{in: in, machines: machines, verifier: verifier, pause: p.State.Pause, needed: needed, obstacles: obstacles}
	p.Stranded = explainer.explain()
}
