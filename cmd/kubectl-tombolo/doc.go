// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command kubectl-tombolo is the kubectl plugin: it adds machines to pools over SSH, removes their nodes, manages join tokens, and shows
// the status of all Tombolo nodes.
//
// It builds for Linux, macOS and Windows, and so must every package that it imports.
//
// # Status
//
// The status command queries 64 nodes at a time through the API server's node proxy, and waits at most 8 s for each. It skips a node whose
// Ready condition is Unknown. A support bundle redacts:
//
//   - In pod specs: env values, commands and arguments, header values of probes and hooks, and the options of CSI and FlexVolume volumes.
//   - All annotation values except those of tombolo.dev/, because an annotation can hold a copy of the spec.
//   - In messages and the log: repetitions of those values, if they have at least 8 characters.
//   - In all text: join tokens, JWTs, Bearer and Basic credentials, passwords in URLs, and values after keys such as token= and password=.
//
// # Cluster checks
//
// For one node, the plugin compares the cluster's objects, which it reads with the user's credentials, with the network state that the node
// reports. It sends no test traffic. A check that lacks a permission or that state is skipped with the reason.
//
// Besides the permissions in the help text, the check webhooks lists webhook configurations and EndpointSlices, and gets namespaces.
//
// A DaemonSet gets a patch only if taints or a node affinity against the label type=virtual-kubelet keep it away. The patch only appends,
// admits no other provider's virtual nodes, and fails if the DaemonSet has changed since. These DaemonSets are listed without a warning:
//
//   - Those that select other nodes or another operating system, or avoid the label tombolo.dev/virtual-node, as the gateway does.
//   - Networking agents, and the well-known agents of clouds and load balancers.
//   - Those that a platform's add-on manager reconciles, because it would revert a patch.
package main
