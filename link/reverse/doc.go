// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package reverse implements reverse:// links, in which the host dials the node. On the node, an Acceptor accepts the connections
// of one host, keeps the newest, and returns it from Dial. The host connects, optionally through an HTTP proxy, and reads a
// greeting in which the node accepts or rejects it.
//
// The package does not know what the connections carry or where certificates come from. The caller's TLS configuration must
// require and verify the peer's certificate.
//
// # Concurrency
//
// An Acceptor is safe for concurrent use. It runs one goroutine to accept, one to revalidate the certificate and one per
// in-flight handshake. Close waits for all of them.
package reverse
