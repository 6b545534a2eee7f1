// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package agents recognizes the cluster's well-known networking agents, such as kube-proxy and CNI agents, and keeps their pods from
// starting on a host with the built-in pod network. They tolerate every taint, but would rewrite that host's firewall, routes and CNI
// configuration, or serve clients that cannot reach it.
//
// The pod of a DaemonSet is reported as Running and Ready. An unavailable pod would use up maxUnavailable, and so stop the rollout on all
// other nodes, and Cilium's operator would taint the Node. The pod of any other controller stays Pending, because clients rely on a
// ready replica of Typha or of an operator.
package agents
