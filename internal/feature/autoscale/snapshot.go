// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"time"

	v1 "k8s.io/api/core/v1"
)

// observation is the input of a decision. Its parts were read in the order of the fields.
type observation struct {
	state state
	// results holds, by machine, the outcomes of the driver calls since the state was stored. A restart loses them.
	results      map[string]result
	verification verification
	installation installation
	// listed holds the pool's machines according to the driver's list command, which was started at listedAt. It is nil if that failed.
	listedAt time.Time
	listed   map[string]bool
	// stopped holds the listed machines that the driver reports as powered off.
	stopped map[string]bool
	now     time.Time
	// members holds each machine's observed join token, pool slot, Node and pods. It includes hosts that the autoscaler did not create.
	members   map[string]member
	freeSlots int
	// slots is nil unless the autoscaler sets the StatefulSet's replicas.
	slots *slotSupply
	// kept holds the free pool slots that admit no new host, because a local volume is pinned to their Node name. reusable names the Nodes of
	// the slots that admit one despite such a volume.
	kept     []int
	reusable []string
	// otherTag is set if a machine in the pool has a different tag (TOMBOLO_POOL) than this autoscaler uses, and holds that tag.
	otherTag string
	// podsOnUnclaimedNode is true if a Node of the pool runs workloads, but no slot claim identifies its host.
	podsOnUnclaimedNode bool
	pending             []*v1.Pod
	daemons             []*v1.Pod
	cluster             cluster
	order               order
	// cordoned lists the Nodes that have the autoscaler's cordon.
	cordoned []string
	// newNames are random names for the machines that this decision may create.
	newNames []string
}

type result int

const (
	created result = iota + 1
	createFailed
	deleted
	deleteFailed
)

// snapshot is the read-only input that all stages of one scaling decision share.
type snapshot struct {
	Policy
	observation
	volumes localVolumes
}

func newSnapshot(policy Policy, o observation) *snapshot {
	o.members = policy.withWorkloads(o.members, o.now)
	return &snapshot{Policy: policy, observation: o, volumes: newLocalVolumes(o.cluster.objects, o.cluster.nodes)}
}

// lasted reports whether a condition that began at start, or never if that is zero, has held for duration.
func (s *snapshot) lasted(start time.Time, duration time.Duration) bool {
	return !start.IsZero() && !s.now.Before(start.Add(duration))
}

// since returns the time at which a condition began, given the previous value, or zero if it does not hold.
func (s *snapshot) since(holds bool, previous time.Time) time.Time {
	switch {
	case !holds:
		return time.Time{}
	case previous.IsZero():
		return s.now
	}
	return previous
}

// mayBeInUse reports whether a machine that holds no pool slot may be the unidentified host of a Node that still runs workloads.
func (s *snapshot) mayBeInUse(view member) bool {
	return s.podsOnUnclaimedNode && len(view.claims) == 0 && (view.used || !view.token)
}
