// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node keeps a pod from starting on a host while a policy of package otherpolicy may select it, because the pod would run
// unprotected there.
//
// A workload that has already run on the host is exempt, so that a new policy stops no site. The node learns the workloads from its pods.
// While a policy concerns a workload, the node also keeps it in an annotation of its Node, because a rollout or a CronJob can leave the host
// without a pod during a restart of the node process.
//
// A kind of policy that the node may not list is ignored, with a warning in the log.
//
// # Concurrency
//
// The admission check runs concurrently with the scan.
package node
