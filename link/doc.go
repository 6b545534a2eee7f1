// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package link provides the transport between a node and its host. A Link dials one target and tracks the connection's state:
// whether it is up, since when, and the last error. A Connector is the host side of a reverse link, in which the host dials.
// Certificates holds the mTLS credentials of either side and reloads them when their files change. Packages sshlink and reverse
// implement the ssh:// and reverse:// schemes.
//
// The package does not know what the connections carry, and imports only its subpackages and internal helpers from this module.
// To add a kind of link, add a scheme to ParseTarget and a dial function.
//
// # Concurrency
//
// All types are safe for concurrent use. Only sshlink and reverse start goroutines.
package link
