// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
	"github.com/tombolo-dev/tombolo/internal/feature/pool/drain"
	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
	"github.com/tombolo-dev/tombolo/internal/util/conditions"
	"github.com/tombolo-dev/tombolo/lifecycle/evict/pressure"
)

// Member is the observed state of one machine: its join token, its claim on a pool slot, its Node and its pods.
type Member struct {
	// Token is true if the machine's single-use token exists, and Used if a host has joined with it.
	Token, Used bool
	// Freed is true if the pool has recorded that the machine's host was removed from its slot.
	Freed bool
	// Claims are the machine's active claims on pool slots. There are several only while two hosts race to join with the same token.
	Claims []Claim
	// Named is true if a slot claim has the machine's name, which is never the case for a manually joined host.
	Named bool
	// NodeName is empty if the machine holds no pool slot. Absent is true if the node pod of its slot reports the host as disconnected.
	NodeName string
	Absent   bool
	// WasConnected is true if the host is disconnected now, but has been connected to the current node pod of its slot.
	WasConnected bool
	// Overdue is true if the node pod has counted the pool's releaseAfter since the host disconnected.
	Overdue bool
	// Awaited is true if the machine's node pod has been replaced, as in a rollout, and waits for the Node to be Ready again.
	Awaited bool
	// Node is the machine's Node, or nil. For a draining or deleting machine, Node and Pods come from the API server and
	// not from the informers.
	Node *v1.Node
	Pods []*v1.Pod
	// workloads are the pods that prevent scale-down: the unfinished ones, except DaemonSet, static and expendable pods.
	// Policy.withWorkloads sets them.
	workloads []*v1.Pod
	// LastBusy is when the informer last saw a workload on the node. It covers pods that start and finish between two scaling decisions.
	LastBusy time.Time
	// Ended holds the pods with PVCs that have recently terminated on the node.
	Ended []*v1.Pod
}

// Claim is a machine's hold on a slot.
type Claim struct {
	Slot int
	ID   string
	// Absent, Protection and Machine are the slot's fields of the same names.
	Absent     bool
	Protection poolstore.Protection
	Machine    poolstore.MachineRecord
}

// connected reports whether the Node is Ready and its host is connected, which proves that the machine exists. A slot claim alone does not,
// because the node pod that maintains it may be down.
func (m Member) connected() bool { return m.ready() && !m.Absent }

// outdated reports whether the host is connected, but too old for its node. Its Node is Ready, and its pods neither start nor terminate
// until the host is upgraded.
func (m Member) outdated() bool {
	return !m.Absent && m.Node != nil && diagnostics.Fault(m.Node, diagnostics.ConditionHostOutdated) != ""
}

// leaving reports whether the host has requested to leave the pool.
func (m Member) leaving() bool { return m.Node != nil && drain.IsLeaving(m.Node) }

// serves reports whether the machine is capacity for new pods.
func (m Member) serves() bool { return m.connected() && !m.outdated() }

// linked reports whether the host is connected to its node pod, even if a fault on the host makes the Node NotReady.
func (m Member) linked() bool {
	ready := m.readiness().Status
	return !m.Absent && (ready == v1.ConditionTrue || ready == v1.ConditionFalse)
}

// ready is false while a new Node waits for its DaemonSets' pods, so that its machine counts as booting.
func (m Member) ready() bool {
	return m.readiness().Status == v1.ConditionTrue && !m.useless() && !pressure.AwaitsDaemonSets(m.Node)
}

// useless reports whether no pod can start on a Ready Node, and no workload runs there. Nothing evicts the pods that wait on such a Node.
func (m Member) useless() bool {
	if m.readiness().Status != v1.ConditionTrue || m.outdated() || diagnostics.Fault(m.Node, diagnostics.PodStartBlocked) == "" {
		return false
	}
	return !slices.ContainsFunc(m.Pods, func(pod *v1.Pod) bool { return drain.IsWorkload(pod) && hasStarted(pod) })
}

// hasStarted includes a pod that is Pending because its init containers run.
func hasStarted(pod *v1.Pod) bool {
	return pod.Status.Phase == v1.PodRunning || conditions.PodIs(pod, v1.PodReadyToStartContainers)
}

func (m Member) readiness() v1.NodeCondition { return drain.Readiness(m.Node) }

// evictedBy reports whether every workload on the node has been deleted, with a grace period that had expired at t.
func (m Member) evictedBy(t time.Time) bool {
	return !slices.ContainsFunc(m.Pods, func(pod *v1.Pod) bool {
		return drain.IsWorkload(pod) && (pod.DeletionTimestamp == nil || pod.DeletionTimestamp.After(t))
	})
}

// busy reports whether the node has a workload that prevents scale-down. Terminating pods on a disconnected host do not count, because that
// host never confirms their termination.
func (m Member) busy() bool {
	return slices.ContainsFunc(m.workloads, func(pod *v1.Pod) bool { return !m.Absent || pod.DeletionTimestamp == nil })
}
