// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/status"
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

// connected reports whether the machine evidently exists. A claim is not enough, because its slot's pod may be down.
func (m member) connected() bool { return m.ready() && !m.absent }

// linked is like connected, but also true for a host that reports a fault.
func (m member) linked() bool {
	c := m.readiness()
	return !m.absent && (c.Status == v1.ConditionTrue || c.Status == v1.ConditionFalse && c.Reason != status.ReasonHostLinkDown)
}

func (m member) ready() bool { return m.readiness().Status == v1.ConditionTrue }

// readiness returns the Node's Ready condition, which is empty if there is none.
func (m member) readiness() v1.NodeCondition {
	if m.node != nil {
		for _, c := range m.node.Status.Conditions {
			if c.Type == v1.NodeReady {
				return c
			}
		}
	}
	return v1.NodeCondition{}
}

// evictedBy reports whether the grace period of every workload had ended at a time.
func (m member) evictedBy(t time.Time) bool {
	return !slices.ContainsFunc(m.pods, func(pod *v1.Pod) bool {
		return isWorkload(pod) && (pod.DeletionTimestamp == nil || pod.DeletionTimestamp.After(t))
	})
}

// busy reports whether the node has a workload that is not expendable. A disconnected host never confirms the termination of its evicted pods.
func (m member) busy() bool {
	return slices.ContainsFunc(m.workloads, func(pod *v1.Pod) bool { return !m.absent || pod.DeletionTimestamp == nil })
}

// blocksRollout reports whether the node may have failed because of the pool's new release. Deleting its machine would let the rollout
// continue with the next slot.
func (m member) blocksRollout() bool { return m.awaited && !m.connected() }
