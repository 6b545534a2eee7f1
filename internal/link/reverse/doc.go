// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package reverse implements reverse:// links, in which the host dials the node. On the node, an Acceptor accepts the connections
// of one host, keeps the newest, and returns it from Dial. The host connects, optionally through a proxy, and reads a
// greeting in which the node accepts or rejects it.
//
// The package does not know what the connections carry or where certificates come from.
//
// # Handshake
//
//  1. Both ends present certificates in a TLS 1.3 handshake.
//  2. The host verifies the node against --client-ca-file and --node-name.
//  3. The node verifies the host against --host-ca-file and the name in --host, and sends a greeting or the reason for a rejection.
//     A revocation ends with a code.
//  4. The node acts as the gRPC client, as on every other link.
//
// The node holds at most 64 unauthenticated connections, each for at most 10 s. At the limit it drops the oldest connection of the address
// (IPv6: the /64) that has the most, so idle connections cannot lock a host out.
//
// # Clones
//
// Two machines may share a certificate, and describe themselves as in package hostid. The machine that joined replaces a copy, and
// no other machine replaces a live connection. A copy may be the original on new hardware, so it is accepted when it is alone, after a delay.
// A host that describes no machine replaces every connection of its identity.
//
// # Errors and their remedies
//
//   - "the host's certificate expired without being renewed": a host in a pool renews it and reconnects by itself. Join any other host
//     again with a new token, or issue a new certificate.
//
// # Concurrency
//
// An Acceptor is safe for concurrent use. It runs one goroutine to accept, one to revalidate the certificate and one per
// in-flight handshake. Close waits for all of them.
package reverse
