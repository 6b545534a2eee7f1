// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"fmt"
	"time"

	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
)

const (
	// minReplicas keeps the pool's endpoint available while one pod is replaced.
	minReplicas = 2
	// surplusTime is how long pods must be unneeded until they are removed.
	surplusTime = 3 * time.Minute
	// slotStartTime is how long a slot's pod may take to start. It allows for a preemption and an image pull.
	slotStartTime = 2 * time.Minute
	// maxParks limits the Leases that one step writes, so that a large pool does not delay the next decision.
	maxParks = 50
)

// slotSupply is the observation of a pool whose replicas the autoscaler sets.
type slotSupply struct {
	size, replicas int
	// leases lacks the slots whose Lease does not exist.
	leases map[int]poolstore.Slot
	// nodes holds the slots whose Node exists.
	nodes map[int]bool
}

// slotTimers is the stored state of the slotScaler.
type slotTimers struct {
	// Surplus is the time since which the pool has had more pods than it needs. Peak is the most that it has needed since then.
	Surplus time.Time `json:"surplus,omitzero"`
	Peak    int       `json:"peak,omitempty"`
	// Starting is the lowest needed slot whose pod has not started, and StartingSince is zero if there is none.
	Starting      int       `json:"starting,omitempty"`
	StartingSince time.Time `json:"startingSince,omitzero"`
}

// inUse reports whether a slot needs its pod: for a host, to clear a freed claim, to track a volume, or to inspect a Node without a claim.
func (s *slotSupply) inUse(index int) bool {
	return s.leases[index].Claim != nil || s.leases[index].Volume != "" || s.nodes[index]
}

// replicasFor returns the least number of pods that covers the slots in use and leaves free slots, within the pool's limits.
func (s *slotSupply) replicasFor(free int) int {
	used, covering := 0, 0
	for index := range s.size {
		if s.inUse(index) {
			used++
			covering = index + 1
		}
	}
	return min(max(covering, used+free, minReplicas), s.size)
}

// countOpen returns how many slots admit a new host, and how many of those have a pod.
func (s *slotSupply) countOpen() (open, started int) {
	for index := range s.size {
		slot := s.leases[index]
		if slot.Claim == nil && !slot.Kept() {
			open++
		}
		if slot.Claimable() && index < s.replicas {
			started++
		}
	}
	return open, started
}

// needsSlot reports whether a machine has yet to join the pool and still may, so that a free slot must be reserved for it.
func (s *snapshot) needsSlot(m *poolMachine) bool {
	return m.Phase == running && len(m.view.claims) == 0 && !m.view.freed && !s.lasted(m.Unclaimed, s.JoinTimeout)
}

// usableSlots returns how many free slots a new machine can rely on, and the reason for that limit.
func (s *snapshot) usableSlots() (int, string) {
	const full = "it has no free slot; raise its size"
	if s.slots == nil {
		return s.freeSlots, full
	}
	open, started := s.slots.countOpen()
	switch {
	case s.slots.replicas == 0:
		return 0, "its StatefulSet is scaled to zero; scale it to 1 to start the pool"
	case s.slotStalled(s.state.Slots):
		return started, fmt.Sprintf("the pod of its slot %d does not start; see kubectl tombolo status", s.state.Slots.Starting)
	}
	return open, full
}

func (s *snapshot) slotStalled(timers slotTimers) bool {
	return s.lasted(timers.StartingSince, slotStartTime) && s.slots.leases[timers.Starting].Address == ""
}

// slotScaler decides how many of the pool's slots have a pod.
type slotScaler struct {
	in       *snapshot
	machines *machineSet
	plan     *plan
}

// scale must follow the stages that create and delete machines.
func (s *slotScaler) scale() {
	supply := s.in.slots
	s.plan.state.Slots = slotTimers{}
	if supply.replicas == 0 { // an administrator has stopped the pool
		return
	}
	wanted := supply.replicasFor(s.in.SpareSlots + s.machines.count(s.in.needsSlot))
	replicas := s.stabilize(wanted)
	if replicas != supply.replicas {
		s.plan.replicas = replicas
		s.plan.next = shortPeriod
	}
	s.trackStart(wanted)
	s.park()
}

// stabilize returns the next count. It follows an increase at once, and after surplusTime falls to the highest count of that period.
func (s *slotScaler) stabilize(wanted int) int {
	current := min(s.in.slots.replicas, s.in.slots.size)
	if wanted >= current {
		return wanted
	}
	previous := s.in.state.Slots
	peak := min(max(previous.Peak, wanted), current)
	// Without a list, the step stores no state, so an expired timer would apply again in every step.
	if s.in.lasted(previous.Surplus, surplusTime) && s.in.listed != nil {
		return peak
	}
	s.plan.state.Slots.Surplus = s.in.since(true, previous.Surplus)
	s.plan.state.Slots.Peak = peak
	return current
}

// trackStart records since when the lowest wanted slot without a pod has waited for one.
func (s *slotScaler) trackStart(wanted int) {
	previous, next := s.in.state.Slots, &s.plan.state.Slots
	for index := range wanted {
		if s.in.slots.leases[index].Address != "" {
			continue
		}
		next.Starting = index
		next.StartingSince = s.in.now
		if index == previous.Starting {
			next.StartingSince = s.in.since(true, previous.StartingSince)
		}
		s.plan.stalled = s.in.slotStalled(*next)
		return
	}
}

// park selects the free slots that have no pod. It includes those whose pod this step starts, because the address of an earlier pod would
// hide that the new one does not start.
func (s *slotScaler) park() {
	supply := s.in.slots
	for index := supply.replicas; index < supply.size && len(s.plan.park) < maxParks; index++ {
		if !supply.leases[index].Parked && !supply.inUse(index) {
			s.plan.park = append(s.plan.park, index)
		}
	}
}
