// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"
)

// plan is the output of a decision. Its effects may be executed only after its state has been stored.
type plan struct {
	state        state
	verification verification
	// create and remove name the machines to create and to remove. A removal revokes the join token, frees the pool
	// slots and then calls the driver's delete.
	create, remove []string
	// fence names the machines that the driver deletes while they keep their slots.
	fence []string
	// free names the machines that lose their join token and pool slot, but are not deleted. reuse holds the slots that were reserved for
	// a local volume, and are now opened to the next host.
	free  []string
	reuse []int
	// protections holds the claims whose slots get a new record of their machine.
	protections []claim
	// replicas is the new count of the StatefulSet, or 0. park holds the slots to park. stalled is true if the pod of the slot
	// state.Slots.Starting is overdue.
	replicas int
	park     []int
	stalled  bool
	// cordon and uncordon name Nodes.
	cordon, uncordon []string
	// taint and untaint have the Nodes that get and lose taintToBeDeleted.
	taint, untaint []*v1.Node
	evict          []eviction
	notices        []notice
	// verdicts holds, for each Pending pod that has waited long enough, whether it gets a machine and why.
	verdicts []verdict
	// offer reports to the other pools which Pending pods this one serves. It is zero if there is no other pool.
	offer offer
	// counts has the number of machines by state, and next is the time until the next step.
	counts map[string]int
	next   time.Duration
	// stranded holds the unused machines that stay until an administrator acts, with the cause.
	stranded map[string]strandCause
	// joinFailures counts the machines that are deleted because they never joined. listErrors is 1 if the driver's list is incomplete.
	joinFailures, listErrors int
}

// notice is an event about a machine.
type notice struct{ kind, reason, message string }

type verdict struct {
	pod *v1.Pod
	// starting is true if a machine is started for the pod, and deferred if the pod is left to another pool.
	starting, deferred bool
	message            string
}

func (p *plan) notify(kind, reason, format string, args ...any) {
	p.notices = append(p.notices, notice{kind, reason, fmt.Sprintf(format, args...)})
}

// reject records that a pool starts no machine for a pod.
func (p *plan) reject(pool string, pod *v1.Pod, why string) {
	p.verdicts = append(p.verdicts, verdict{pod: pod, message: "Pool " + pool + " starts no machine for this pod: " + why})
}

// leave records that another pool takes precedence for a pod. Unlike reject, it does not signal less preferred pools to
// scale up for the pod.
func (p *plan) leave(pool string, pod *v1.Pod, why string) {
	p.reject(pool, pod, why)
	p.verdicts[len(p.verdicts)-1].deferred = true
}

func timestamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }
