// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package decide is the autoscaler's decision: Scaling turns an Observation into the next state and a Plan. The package has no effects.
// Package autoscale defines its terms.
//
// # The parts of a decision
//
// Each concern is a small type, and reconcile runs them in this order. They share a read-only snapshot of the inputs, the machineSet
// with the records, and the plan. A machine's phase changes only through the transitions in package state.
//
//	tracker, verifier     update the records, and know which machines belong to this cluster
//	outageDetector        pauses deletion while most hosts have failed
//	failureHandler        deletes the machines that never joined, have vanished or have stopped working
//	consolidationMonitor  awaits the replacement of an evicted pod
//	provisioner           scales up, with the templateLearner, the gangWaiter, the podBackoff, the packer and the launcher
//	consolidator          evicts the pods of a machine that the drainSimulator can place elsewhere
//	idleRemover           drains and deletes idle machines
//	surplusTainter        steers new pods away from the machines that the load does not need
//	terminator            derives the effects from the phases, with the shutdownEvictor
//	explainer             reports why each machine exists
//	slotScaler            sets the StatefulSet's replicas, also while the driver's list fails
//
// # Creation and deletion
//
// A machine counts toward the maximum from before its create until delete has succeeded and the list lacks it. Effects follow from the
// stored phases, so the next process repeats those that were interrupted.
//
// An idle machine is cordoned, checked with fresh reads, drained of its DaemonSet pods, and deleted once its slot is freed. A pod that
// arrives before that keeps the machine. Before a deletion, the autoscaler evicts a connected machine's remaining pods in three groups:
// those below the priority cutoff, DaemonSet pods, and system-critical DaemonSet pods.
//
// A machine that does not work may still run its pods, so the order is reversed: the driver deletes it, and the slot is freed once the
// list lacks it. The slot's pod counts the pool's releaseAfter and marks the slot as overdue, after which no pod keeps the machine.
//
// A machine has vanished only if two sources agree: the list lacks it, and its host is disconnected.
//
// While a Node without a claim has pods, a machine without a claim may be running them. That machine does not count as vanished, freed
// or unclaimed, and a deletion that has begun waits. A machine whose token is still unused cannot have joined, and is exempt.
//
// # Slots on demand
//
// With SpareSlots, the autoscaler is the only writer of the StatefulSet's replicas. The count covers every slot that has a claim, a volume
// or a Node, and leaves SpareSlots free slots beyond those for the booting machines. It follows from the observation alone, so a join that
// takes a slot while its pod is removed gets that pod back in the next step. The slots beyond the count are parked (see package store).
//
// A count of zero is an administrator's decision, and stays. While a needed pod does not start, only the free slots that have a pod count
// for new machines.
//
// # Simulation
//
// Package fit simulates the scheduler's filters over all Nodes and pods, except for DRA and CSI limits. The scheduler's decision prevails:
// pods that a new node leaves Pending get a backoff. That waits while they may be part of a gang that still lacks a machine.
//
// Two kinds of pods are demand without being Pending: the unbound pods that may form a gang with a Pending one, and stand-ins for the
// replacements of a leaving machine's pods. The scheduler has not rejected the existing nodes for them, so the simulation tries those.
//
// # The template
//
// The configured template describes a new machine until one is Ready. From then on, the majority of the machines' Nodes corrects it, and
// the state keeps the result for a pool at zero. A label value that contains the Node's name is taken to be unique. A taint is learned only
// if a Node has it when it settles, and for as long as it keeps it. Static pods, and requests that a webhook adds to DaemonSet pods, reduce
// the allocatable resources. A change of the configured template discards what was learned, and disqualifies the existing machines.
//
// Unless several Nodes confirm the learned template, one machine per trustTime tests it against the configured template, so neither a host
// that lies nor stale data blocks a pool permanently.
//
// # Consolidation
//
// Consolidation evicts one pod at a time. It records the pod first, and simulates the remaining pods again before the next eviction. The
// machine is in the phase draining. Idle machines are cordoned meanwhile, and other pools wait when they
// see the cordon. A new pod on a machine restarts the time for which the machine's pods must fit elsewhere.
//
// # Several pools
//
// Each pool has its own process. After each step, it publishes an offer: the pods for which a machine boots, and those that it declines.
// A pool starts a machine for a pod only if every preferred pool has declined the pod or has stopped working, and no pool boots one for it.
// A machine that is about to start counts for the pods of preferred pools, which wait briefly for that offer.
// The offers of the other pools are a part of the Observation. A lost offer costs at most a second machine for a pod.
//
// # What keeps a failed machine
//
//   - Its protection: an annotation of its Node, or a bound local volume. The record repeats both, because the Node ends with the claim.
//     If such a machine vanishes from the list, its slot is freed without a call of delete.
//     The slot's Lease repeats the protection for the host (see package selfshutdown).
//   - An outdated host, which is connected but too old for its node. It counts toward the maximum, but neither toward the minimum nor as
//     capacity. While it is disconnected, it is treated like any other absent host.
//   - A pause, while most machines have failed, which is attributed to the pool and not to the machines. One probe machine at a time
//     tests the pool. The machines that had failed before a new one became Ready do not count toward a pause. In a full pool, a host
//     that works for reachedTime replaces the probe. The end of a pause restarts the machines' timers.
//   - Missing verification. A restored copy of the cluster lists the same machines as the original. A process therefore deletes a machine
//     only if it has started it, or if it or the slot's current pod has seen the host connected. A machine that has never been Ready also
//     counts if it was created shortly before the process became the leader: within JoinTimeout or recentTime, whichever is longer.
//     A process that starts within recentTime of its predecessor inherits the verification of the disconnected machines.
//     The first process of a pool that was pruned and put back finds the same ConfigMap and another Deployment. The pool may have moved
//     to another cluster, so only a connection verifies its earlier machines. One that stays away for JoinTimeout counts neither toward
//     a pause nor as a blocked rollout, but an earlier pause continues.
//     A machine that is powered off and has had no link to this cluster for ShutdownAfter is assumed to have shut itself down. It needs
//     no verification, and does not count in those two ways either. A restored copy thus deletes a machine that is off for stoppedTime.
//     That excludes a machine with neither a record nor a slot, whose protection is unknown.
//     All other evidence that a host has connected stays in memory, because a restored copy inherits the stored state.
//
// # Old and incomplete lists
//
// Several steps share one list. A timeout that relies on the list therefore ends only with a list that began after it has expired.
//
// Once the driver has omitted a connected machine for noticeTime, each list counts as an error until it shows that machine.
//
// # Backoffs
//
// Each backoff doubles with repeated failures, up to the constant of the same name with the prefix max.
//
//   - createBackoff follows a failed create, or a machine that is not Ready in time. Machines then start one at a time. It does not grow
//     while idle machines wait for the rest of a gang.
//   - deleteBackoff follows a failed delete, and applies to that machine.
//   - groupBackoff follows a new node that leaves a pod Pending, and applies to the pods of its controller or CronJob.
//   - consolidationBackoff, in package state, follows a consolidation whose eviction is denied for stallTime, or whose machine Pending pods
//     need.
//   - replicaBackoff follows a replacement that stays Pending, needs a new node or is not Ready within replaceTime. It applies to the
//     pods of that controller.
//
// A preferred pool counts as not working after restartTime. Before a deletion, each group of the remaining pods gets its grace period, up
// to drain.MaxShutdownGrace, and a denied eviction is retried for waveSteps steps.
package decide
