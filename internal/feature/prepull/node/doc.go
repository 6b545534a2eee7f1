// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node lets a deleted pod run until the images of its replacement are on the host. docs/pull-before-stop.md has the rules.
//
// A gate between the pod source and the engine hides the deletion of an annotated, running pod. The engine and the offline checkpoint
// therefore have an ordinary running pod, and the pod worker needs no further state. Meanwhile a waiter reads the pod's controller every
// readPeriod, and a puller fetches the images of the controller's template through the engine.
//
// A wait ends in three steps:
//
//  1. The pod's condition becomes False, so that no later node process hides the deletion again. While that write fails, the pod runs.
//  2. The offline checkpoint gets the deletion, so that the offline engine does not restart the pod.
//  3. The engine gets the deletion, with a deletionTimestamp as if it had been requested at step 1.
//
// A pod that turns out not to wait takes the same steps, unless its own fields rule out a wait for good. From step 2 until the checkpoint
// has the replacement, a host that loses its link runs neither pod.
//
// The controllers do not count a terminating pod as available, and a DaemonSet deletes the unavailable pods of offline Nodes at once. A
// wait therefore often begins while the host is unreachable. The images then count as missing, the Node's taints for its conditions do
// not count, and no state of the controller ends the wait until the host responds.
//
// The replacement's template must still select and tolerate the Node, and its images with the pull policy Never do not count. A pod does
// not wait if its grace period is below 2 s, if the node may not read its controller, or if its images differ from those of its own
// revision, as behind a webhook that rewrites them. After the undo of a Deployment's rollout, the replacement briefly runs beside the
// waiting pod.
//
// # Concurrency
//
// The gate's Run owns one goroutine for the source and one per waiter, and a waiter owns its puller.
package node
