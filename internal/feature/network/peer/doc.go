// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package peer carries flows from gateways and other nodes to the node that owns their destination.
//
// Each process generates a TLS key at startup. A node publishes the key's fingerprint, its pod CIDRs and its address in an annotation
// of its Node, which no other node can write. Callers pin that key, and a node recognizes other nodes by theirs. A gateway has no Node:
// it presents a service account token whose audience names its key, so a node cannot replay the token to another node.
// A node reviews the token again while the gateway is connected, so deleting the gateway's pod closes its connections.
//
// # Concurrency
//
// A Directory is immutable. Client and Server are safe for concurrent use, and own their goroutines.
package peer
