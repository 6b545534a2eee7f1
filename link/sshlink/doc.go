// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package sshlink connects to a host that has no tombolo installation, only an SSH server. A Dialer logs in, optionally through
// jump hosts, uploads the tombolo binary unless it is cached, starts it, and returns its stdin and stdout as a net.Conn. The remote
// process exits when the connection closes.
//
// Host keys are always verified, and the script that executes the binary first verifies its checksum. Errors include a remedy.
//
// The package does not know what the connections carry or what the binary does. The host needs only a POSIX shell, uname and
// sha256sum, from coreutils or busybox. If the host has zstd or gzip, the upload is compressed.
//
// # Concurrency
//
// A Dialer is safe for concurrent use. Each connection runs one goroutine, which Close waits for.
package sshlink
