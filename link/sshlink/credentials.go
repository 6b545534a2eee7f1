// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshlink

// HostKeys lists the trusted host keys. Host key verification cannot be disabled.
type HostKeys struct {
	// KnownFiles are OpenSSH known_hosts files. They are reread for each connection.
	KnownFiles []string
	// Pinned lists the target's keys as fingerprints (SHA256:...) or public keys (ssh-ed25519 AAAA...). If it is set, KnownFiles
	// is ignored for the target. Jump hosts are always verified against KnownFiles.
	Pinned []string
}

// Identity holds the SSH client credentials. Its files are reread for each connection.
type Identity struct {
	// KeyFile is a private key. CertFile is an optional OpenSSH certificate for that key.
	KeyFile  string
	CertFile string
	// AgentSocket is the socket of an SSH agent to use instead of KeyFile.
	AgentSocket string
}
