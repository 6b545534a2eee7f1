// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"maps"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/inventory"
	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
)

const reasonListIncomplete = "DriverListIncomplete"

// tracker updates the stored machine records from the observed state of the driver, the pool and the Nodes. It changes no machine's phase.
type tracker struct {
	*decision
}

// adopt adds a record for each unknown machine that the driver's list, a join token or a slot claim names. The machine's timeouts start
// now, because the stored state may just have been lost.
func (t *tracker) adopt() {
	known := maps.Clone(t.in.Listed)
	for name, view := range t.in.Members {
		known[name] = known[name] || view.Token || view.Named
	}
	for _, name := range slices.Sorted(maps.Keys(known)) {
		if !known[name] || t.machines.has(name) {
			continue
		}
		m := t.machines.add(name, state.NewMachine(t.in.Now, t.in.DriverTimeout))
		m.Adopted = m.view.Used || !m.view.Token
		// Without a Node, only the lost record showed whether the machine is protected. Marking it unverified prevents its deletion.
		if len(m.view.Claims) == 0 {
			t.verifier.forget(name)
		}
		t.plan.notify(v1.EventTypeNormal, "AdoptedMachine", "Machine %s had no record", name)
	}
}

// track updates all machine records. It reports whether the driver's list is incomplete, because it omits a machine
// whose host is connected.
func (t *tracker) track() (listIncomplete bool) {
	for _, m := range t.machines.all {
		t.trackDriver(m)
		t.trackNode(m)
		t.trackReturn(m)
		t.trackStopped(m)
		if t.trackUnlisted(m) {
			listIncomplete = true
		}
		t.trackProtection(m)
		t.verifier.track(m)
	}
	return listIncomplete
}

// trackDriver records the outcome of the last driver call, and whether the list shows the machine.
func (t *tracker) trackDriver(m *poolMachine) {
	switch t.in.Results[m.name] {
	case Created, CreateFailed:
		m.Appears = t.in.Now.Add(state.ListLag)
	case Deleted:
		m.Deleted = true
		m.Delete = state.Retry{}
	case DeleteFailed:
		m.Delete = m.Delete.Fail(t.in.Now, deleteBackoff, maxDeleteBackoff)
	}
	listed := t.in.Listed[m.name]
	// The deadline stays during a call, so that the record shows whether a delete began while the machine could still appear.
	if !t.in.inFlight(m) && (listed || t.in.listedAfter(m.Appears, 0)) {
		m.Appears = time.Time{}
	}
	if listed {
		m.Listed = true
		m.Unlisted = false
	}
	m.Missing = t.in.since(!listed && m.Appears.IsZero(), m.Missing)
}

// trackNode records when a machine first became Ready, and since when it has been without a pool slot, NotReady, cordoned or idle.
func (t *tracker) trackNode(m *poolMachine) {
	view := m.view
	if m.Ready.IsZero() && view.ready() && m.Phase == state.Running {
		m.Ready = t.in.Now
		t.plan.State.Create.Failures = 0
		bootTime := t.in.Now.Sub(m.Created).Round(time.Second)
		t.plan.notify(v1.EventTypeNormal, "MachineReady", "Machine %s is node %s after %s", m.name, view.Node.Name, bootTime)
	}
	m.Unclaimed = t.in.since(len(view.Claims) == 0, m.Unclaimed)
	m.NotReady = t.in.since(!view.ready(), m.NotReady)
	m.Cordoned = t.in.since(m.Phase == state.Draining && view.Node != nil && view.Node.Spec.Unschedulable, m.Cordoned)
	// The informer knows when the last workload ended. An older time may be that of an earlier workload, because its handler runs late.
	if m.Idle.IsZero() && !view.Absent && !t.in.lasted(view.LastBusy, Period) {
		m.Idle = view.LastBusy
	}
	// An outdated host is not idle, so that it has IdleTime to reconnect when its upgrade restarts it.
	m.Idle = t.in.since(len(view.Claims) > 0 && !view.busy() && !view.outdated(), m.Idle)
	if !m.Idle.IsZero() && !view.Absent && view.LastBusy.After(m.Idle) {
		m.Idle = view.LastBusy
	}
}

// trackUnlisted reports whether the driver's list omits a machine whose host is connected. After noticeTime, it marks the machine Unlisted.
func (t *tracker) trackUnlisted(m *poolMachine) (omitted bool) {
	omitted = m.Phase != state.Deleting && !m.Missing.IsZero() && m.view.linked()
	if omitted && t.in.listedAfter(m.Missing, noticeTime) {
		m.Unlisted = true
	}
	if m.Unlisted {
		t.plan.ListErrors = 1
		t.plan.notify(v1.EventTypeWarning, reasonListIncomplete,
			"The driver did not list machine %s while its host was connected, so it counts toward the maximum: "+
				"correct the driver's list, or delete the machine by hand and then remove the key %s from this ConfigMap", m.name, inventory.StateKey)
	}
	return omitted
}

// trackProtection records the Node annotation and the local volumes that protect a machine from deletion, so that the protection outlasts
// its Node, its pool slot and its pods.
func (t *tracker) trackProtection(m *poolMachine) {
	view := m.view
	if view.Node != nil {
		m.Annotation = poolstore.ProtectingAnnotation(view.Node)
	}
	view.NodeName = cmp.Or(view.NodeName, m.Node) // the recorded Node name applies if the machine has just lost its slot
	if t.in.DeleteLocalVolumes {
		m.Volumes = nil
		return
	}
	names := slices.Concat(m.Volumes, t.in.volumes.on(view))
	names = slices.DeleteFunc(names, func(volume string) bool { return !t.in.volumes.bound[volume] })
	slices.Sort(names)
	m.Volumes = slices.Compact(names)
}
