// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package approver approves the serving CSRs of a fixed set of Tombolo nodes that run as pods in one namespace.
//
// A serving certificate is signed by a CA that clients also trust for the API server, so the approver trusts nothing that a node
// can write: neither the addresses in its Node object nor the pods that are bound to it. A node's name comes from the approver's
// configuration, and its address from the status of the pod that runs under the node's service account. The nodes of a pool
// share their service account, so there the pod's name must also match the node's slot.
//
// The approver never denies a CSR. It logs why it does not approve one, and leaves the decision to an administrator.
//
// # Rules
//
// The approver approves a CSR only if all of these hold:
//
//   - A node of this Helm release submitted the CSR, as system:node:NAME, to the configured signer.
//   - The subject is that node's, and the usages are those of a serving certificate.
//   - The only DNS name is the node's name. The approver does not start with a node that is named like the API server or a Service.
//   - Every IP address belongs to a running pod under that node's service account.
//   - The request has no other names or extensions.
//
// # Concurrency
//
// Run owns the CSR informer and waits for it. It reviews the CSRs of several nodes concurrently, and those of one node in turn.
package approver
