// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package failover deletes the node pods of a Helm release whose ordinary Node is lost, so that their controllers replace them.
// Kubernetes leaves such a pod Terminating, because it cannot know that the old process is harmless. Package node makes it harmless.
//
// Each deletion is reported as the event FailedOver. It detaches no volume, so the replacement of a pod with a ReadWriteOnce volume still
// waits until Kubernetes has detached that volume.
//
// # Evidence
//
// A pod is deleted only if fresh reads show that its Node is Unknown, and that another ordinary Node, on which the pod could run, has
// renewed its Lease for some time while the first has not. An outage of the control plane stops all Leases, so it yields no such Node.
// The kubelets return one by one after an outage, so the other Node and the controller must both have had API access for a while.
//
// A pod that tolerates an unreachable Node for longer than the chart's default is deleted only once Kubernetes has evicted it.
//
// # Replicas
//
// The controller stores nothing, and each deletion has a UID precondition, so replicas need no leader. They must run on different
// Nodes. A lost Node takes the Nodes of its node pods with it, and Kubernetes then evicts from one Node every ten seconds, or from none
// if most Nodes of a small cluster are not ready (longhorn/longhorn#2062). A required anti-affinity would leave a replica Pending in a
// cluster with one Node. The oldest replica therefore deletes one that shares its Node, when another Node is available.
package failover
