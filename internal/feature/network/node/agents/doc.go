// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package agents recognizes the cluster's well-known networking agents, such as kube-proxy and CNI agents, and keeps their pods from
// starting on a host with the built-in pod network. They tolerate every taint, but would rewrite that host's firewall, routes and CNI
// configuration, or serve clients that cannot reach it. All functions are pure.
package agents
