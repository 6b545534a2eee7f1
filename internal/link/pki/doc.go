// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pki issues the mTLS certificates of nodes and hosts: one CA per installation, a server certificate for each host with
// its addresses as SANs, and a client certificate for each node. It serves users who have no CA of their own; a link accepts
// equivalent certificates from any CA.
//
// The package does not know who uses or distributes the certificates. Keys are ECDSA P-256, stored unencrypted with mode 0600.
//
// # Concurrency
//
// A CA is safe for concurrent use. Two Stores must not write to the same directory concurrently.
package pki
