// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package hostd assembles the components that run next to containerd. "tombolo host", with or without --stdio, serves a Stack
// over gRPC, and "tombolo node --host unix://" calls one in-process.
//
// Add the host side of a feature in components.go, so that every link type gets it: as one entry of builtins or, if it is only a gRPC
// service, of Stack.services. Checks that protect the host from a remote node, such as the host policy and fencing, belong in
// Stack.NewServer.
//
// The package must not read flags or know how a node connects.
//
// # Concurrency
//
// A Stack is safe for concurrent use until Close is called.
package hostd
