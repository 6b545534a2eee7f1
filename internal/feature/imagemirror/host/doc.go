// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host serves a registry mirror to containerd on loopback, and relays its requests to the node.
//
// containerd reads a registry's hosts.toml at each pull. The mirror's entry therefore exists only during the CRI calls that need it: a
// pull with the node's token, and the creation of a sandbox. Other pulls, those of the offline engine included, find the owner's
// configuration as it is. An entry repeats what the owner has configured for the registry, and adds the mirror after the owner's mirrors.
// The mirror stands in for the registry itself, so it is left out if the owner's file names another server or cannot be parsed.
//
// A CRI call has one set of credentials for all servers. If the owner has mirrors, containerd therefore gets those of a direct pull, and
// the mirror finds the token by them and the repository. A pull without a pull secret then serves all requests for its repository, which
// reveals nothing, because every pod may use the cluster's credentials.
//
// The package never changes a file of the owner. In a directory that it shares with the owner, it adds only missing entries. The
// installer's containerd reads a symlink instead, which points to the owner's directory except during those calls.
//
// Local users reach loopback, so each request needs a secret from the root-only hosts.toml. The port is below 1024, so that no user
// can take it. An entry that a killed process leaves names a closed port, which containerd skips, and the next process removes it.
//
// # Concurrency
//
// A Mirror is safe for concurrent use.
package host
