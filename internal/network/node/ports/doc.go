// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package ports accepts flows from the cluster: at the NodePorts and exposed ports, and at the peer port for gateways and other nodes.
// Its types belong to one goroutine.
//
// At an exposed port, the node accepts a TCP connection before it dials the backend, and resets it if the host has none.
//
// An exposed Service rejects new connections while the node pod is being replaced, unless a second node exposes it under the same name.
package ports
