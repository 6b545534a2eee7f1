// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package nodes runs a node for a testbed host: with the real kubelet, or with Tombolo over one of its links. Both get identical hosts and
// settings, so that their behavior can be compared.
//
// [Tombolo] is the launcher of tombolo node and tombolo host for all tests, benchmarks and the demo. [Start] uses it, and waits for the
// Node.
//
// [StartClusterNetwork] adds what an ordinary cluster has besides its control plane: a kubelet node with kube-proxy, and CoreDNS.
// [StartPair] adds two more nodes to that, with a complete pod network between all three. [StartWorkers] starts two ordinary
// nodes in place of one, each of which can lose its power, its network or its kubelet. Their kube-proxy is a process, so a test of its
// rollout uses an [AgentStandIn]. [StartCilium] starts two ordinary nodes whose CNI is Cilium.
//
// The package must not depend on how the nodes are used. Each host serves one node, because the kubelet kills every unknown sandbox.
//
// # Concurrency
//
// Nodes of different hosts may be started at once. The methods of a Node may be called by several goroutines, except RestartHost.
// A Tombolo is not safe for concurrent use.
package nodes
