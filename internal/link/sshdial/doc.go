// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package sshdial connects to a host that has no tombolo installation, only an SSH server. A Dialer logs in, optionally through
// jump hosts, uploads the tombolo binary unless it is cached, starts it, and returns its stdin and stdout as a net.Conn. The remote
// process exits when the connection closes.
//
// Host keys are always verified, and the script that executes the binary first verifies its checksum. Errors include a remedy.
// Every jump host gets the same login key, and needs an entry in known_hosts. The key files can be replaced without a restart.
//
// The package does not know what the connections carry or what the binary does. If the host has zstd or gzip, the upload is compressed.
//
// # Connection setup
//
//  1. The Dialer connects to each jump host and to the host, and verifies each host key before it logs in.
//  2. "uname -sm" selects the binary, and the Dialer checks whether zstd or gzip works on the host.
//  3. One remote command verifies the checksum of CACHE/SHA-256/tombolo, checks that only the login user can write to its directory, and
//     starts it.
//  4. If the binary is missing or corrupt, the Dialer uploads it. The host stores it under a temporary name, verifies the checksum of the
//     decompressed file and renames it.
//  5. The host process waits for its predecessor to exit, locks the root directory and starts serving. Both ends run the same version.
//
// The log of the host process's output is rate-limited, and its key left_out counts the dropped lines. An error in the image
// credential providers' config appears in the Node's Ready condition, and the providers' metrics are not available.
//
// # Known hosts
//
// The known_hosts file is read as by OpenSSH: plain, hashed, wildcard and negated names in any case, comments, @cert-authority and
// @revoked. Unusable lines are skipped. For a port other than 22, a line for the bare host name applies if no line matches [host]:port.
// These rules are stricter than OpenSSH's:
//
//   - A line for the bare host name never overrides a different key for [host]:port.
//   - A @revoked key is rejected for every host, whatever names its line has.
//   - A malformed @revoked line for the host is an error.
//   - A file whose lines are all malformed is an error.
//
// # Lost connections
//
// If only the node notices that a connection failed, the old host process exits once it has been idle for 15 s and a new one waits, or
// after the link timeout. Two processes therefore never share a root directory.
//
// When the host process exits, exec and sleep hooks continue, but an httpGet hook is interrupted. Until the node reconnects, nothing
// restores the routes, firewall rules and sysctls that another program changes.
//
// # Errors and their remedies
//
//   - "requires a certificate", "whose certificate failed verification", "its CA must be in TrustedUserCAKeys": check the OpenSSH
//     certificate's CA, principals and validity, and the host's sshd_config.
//   - "jump host … does not forward to": set AllowTcpForwarding yes on the jump host, and check PermitOpen.
//   - "a command that is forced in authorized_keys or sshd_config": remove the forced command, because Tombolo needs a shell.
//   - "may be mounted noexec", "is owned or writable by another user", "the host's disk is full", "checksum mismatch after the upload":
//     repair the cache directory, or set another --host-ssh-cache-dir.
//   - "the host is linux/… but this binary is linux/…": provide a binary for that architecture.
//   - "in use by another tombolo process": stop the other process, or set another --root-dir.
//
// # Concurrency
//
// A Dialer is safe for concurrent use. Each connection runs one goroutine, which Close waits for.
package sshdial
