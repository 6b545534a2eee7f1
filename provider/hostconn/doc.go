// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package hostconn connects a node to its host: either to a host process over a link, or, with unix://, to a host stack in this
// process (see internal/hostd). The resulting Connection has the same interface in both cases.
//
// The package must not depend on how the node uses the connection.
//
// # Concurrency
//
// A Connection is safe for concurrent use until Close is called.
package hostconn
