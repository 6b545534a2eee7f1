// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"maps"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
)

// poolMachine combines a machine's stored record, which a decision may change, with the read-only observation of its slot, Node and pods.
type poolMachine struct {
	state.Machine
	name string
	view Member
	// shutItselfDown is true if the machine is powered off, and has had no link for ShutdownAfter. It is then assumed
	// not to return. Each decision concludes this again, because an operator may start the machine.
	shutItselfDown bool
	// vanished is true if the machine has been missing from a reliable list for long enough to count as gone.
	vanished bool
}

// state returns booting, ready, not_ready or deleting, for the machine's status and the metric label "state".
func (m *poolMachine) state() string {
	switch {
	case m.Phase == state.Deleting:
		return stateDeleting
	case m.view.ready():
		return stateReady
	case m.Ready.IsZero():
		return stateBooting
	}
	return stateNotReady
}

// joined reports whether the machine's host has been part of the pool.
func (m *poolMachine) joined() bool {
	return !m.Ready.IsZero() || m.Adopted && len(m.view.Claims) > 0
}

// takesPods reports whether the machine's Node is Ready for new pods, and so one of those that the pool's minimum keeps.
func (m *poolMachine) takesPods() bool {
	return m.Phase != state.Deleting && m.view.ready() && !m.view.outdated() && !m.view.leaving()
}

// stays reports whether the machine is a working node that scale-down keeps, because it has workloads or is protected.
func (m *poolMachine) stays() bool {
	return m.Phase != state.Deleting && m.view.serves() && (m.view.busy() || m.Protected())
}

// blocksRollout reports whether the node has not recovered since its node pod was replaced, possibly because of a bad release. Deleting its
// machine would let the rollout continue with the pool's next node pod. A reinstallation is no rollout.
func (m *poolMachine) blocksRollout() bool {
	return m.view.Awaited && !m.view.connected() && m.Reinstalled.IsZero() && !m.shutItselfDown
}

// machineSet holds the machine records during one scaling decision. It works on copies, so the observed state stays unchanged.
type machineSet struct {
	in *snapshot
	// all is ordered by name, so that a decision is deterministic.
	all []*poolMachine
}

func newMachineSet(in *snapshot) *machineSet {
	s := &machineSet{in: in}
	for _, name := range slices.Sorted(maps.Keys(in.State.Machines)) {
		s.add(name, in.State.Machines[name])
	}
	return s
}

// search returns the index that a machine's name has, or would have, in the sorted list of machines.
func (s *machineSet) search(name string) (i int, found bool) {
	return slices.BinarySearchFunc(s.all, name, func(m *poolMachine, name string) int { return strings.Compare(m.name, name) })
}

func (s *machineSet) has(name string) bool {
	_, found := s.search(name)
	return found
}

// add inserts a machine, whose name must be unused. The caller must not be iterating over the set.
func (s *machineSet) add(name string, record state.Machine) *poolMachine {
	m := &poolMachine{Machine: record, name: name, view: s.in.Members[name]}
	i, _ := s.search(name)
	s.all = slices.Insert(s.all, i, m)
	return m
}

// drop removes a machine from the set. The caller must not be iterating over the set.
func (s *machineSet) drop(name string) {
	if i, found := s.search(name); found {
		s.all = slices.Delete(s.all, i, i+1)
	}
}

// records returns the machines as the state stores them.
func (s *machineSet) records() map[string]state.Machine {
	records := make(map[string]state.Machine, len(s.all))
	for _, m := range s.all {
		records[m.name] = m.Machine
	}
	return records
}

func (s *machineSet) count(match func(*poolMachine) bool) (n int) {
	for _, m := range s.all {
		if match(m) {
			n++
		}
	}
	return n
}

// manualHosts returns the connected hosts that were joined manually and not created by the autoscaler, in no particular order.
func (s *machineSet) manualHosts() (hosts []Member) {
	for name, view := range s.in.Members {
		if !s.has(name) && view.connected() {
			hosts = append(hosts, view)
		}
	}
	return hosts
}

// boots reports whether a machine is upcoming capacity: it is still starting, or its node is too new for the scheduler to have filled it.
func (s *machineSet) boots(m *poolMachine) bool {
	return !m.Settled && m.Phase != state.Deleting && !m.view.outdated() && (m.Missing.IsZero() || m.view.connected()) &&
		(m.view.Token || len(m.view.Claims) > 0) && !s.in.lasted(m.Created, s.in.JoinTimeout) && !m.view.leaving()
}

func (s *machineSet) anyBoots() bool { return slices.ContainsFunc(s.all, s.boots) }

// usable reports whether a machine has finished starting (Settled) and accepts pods, or would without the autoscaler's own cordon.
func (s *machineSet) usable(m *poolMachine) bool {
	if !m.Settled || m.Phase == state.Deleting || !m.view.serves() {
		return false
	}
	return !m.view.Node.Spec.Unschedulable || m.Phase != state.Running || slices.Contains(s.in.Cordoned, m.view.Node.Name)
}

// These are the values of the label "state" of tombolo_autoscaler_machines.
const (
	stateBooting  = "booting"
	stateReady    = "ready"
	stateNotReady = "not_ready"
	stateDeleting = "deleting"
)

// MachineStates are the keys of Plan.Counts.
var MachineStates = []string{stateBooting, stateReady, stateNotReady, stateDeleting}
