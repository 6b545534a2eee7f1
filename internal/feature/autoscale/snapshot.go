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

// snapshot is the read-only input that all concerns of one decision share.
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

// mayBeInUse reports whether a machine without a claim may be the one that runs the pods of an unexplained Node.
func (s *snapshot) mayBeInUse(view member) bool {
	return s.unexplained && len(view.claims) == 0 && (view.used || !view.token)
}
