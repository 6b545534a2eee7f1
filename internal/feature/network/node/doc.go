// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node is the node's end of NetworkService. It decides whether the host gets the built-in pod network and the cluster
// network, claims the host's pod CIDR, sends the Service state to the host, and connects flows to their endpoints: those of the
// host's pods, of gateways and other nodes, and of its own NodePorts. It evaluates the NetworkPolicies for each of them.
//
// The node needs no privilege for this: it only opens ordinary sockets.
//
// # Concurrency
//
// Controller.Run makes all decisions in one goroutine. Flow handlers read a services.Table.
package node
