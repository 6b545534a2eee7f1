// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package join implements TLS bootstrapping for hosts that connect to their node, so that private keys are never copied. A
// single-use join token, created on the node, pins the node's CA and authenticates the host. The host generates its own key,
// receives a certificate for its name, and later uses that certificate to request a renewal.
//
// On the node, a Store holds the CA, the tokens and the list of valid certificates, and a Server handles requests. On the host,
// Ask joins, a Renewer renews, Move follows a pool to its next CA, and Leave leaves a pool. The package does not know how hosts are
// reached or what they run.
//
// # Tokens and certificates
//
// A token contains a secret and the hash of the CA's public key. The host verifies the node against that hash before it sends the secret.
// The host keeps its key after an interrupted join, so it can retry with the same token. After a successful join, the same token changes
// nothing, and a new token gets the host a new certificate.
//
// "tombolo host join" retries an unreachable node until its --timeout, but never a rejection. On stdin, it finds TOKEN@HOST:PORT anywhere
// in the text, so a file may have quotes or hold the whole printed command. It ignores flags in that text, and rejects two different
// tokens.
//
// The host stores its certificate and key in link/host.pem in its root directory. It renews them at two thirds of the lifetime, even if its
// clock is wrong, and without interrupting the connection. The node accepts only certificates that its Store records, at most 32 at a time.
//
// # Stored formats
//
// A Store's directory has ca.crt, ca.key, node-NAME.crt and node-NAME.key in PEM, and the token hashes and issued certificates in
// ledger.json, without a version field.
//
// In ledger.json, certificates is [] in a new store, and null after a revocation. Every release preserves that difference.
//
// # Errors and their remedies
//
//   - "the pool assigns the host's name", "host name mismatch": omit --name. If the machine has joined under another name, run "tombolo
//     host reset".
//   - "an interrupted join of this host had a token with other labels": revoke the node that the message names, and join again.
//   - "missing from the join store": restore a newer join directory, or join the host again with a new token. The host keeps its pods.
//   - "waiting for another process to release the lock": stop the hung "tombolo token" command that holds the join directory.
//
// # Concurrency
//
// All types are safe for concurrent use, and several processes may share a Store's directory. The package starts no goroutines.
package join
