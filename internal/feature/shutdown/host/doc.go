// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host is the host's end of graceful shutdown. It holds a systemd-logind delay inhibitor lock on behalf of the node
// and reports when a shutdown starts or is canceled. It does not connect to D-Bus until a node requests the lock, and never changes
// logind's configuration. See https://systemd.io/INHIBITOR_LOCKS/.
//
// An Inhibitor is safe for concurrent use. One goroutine owns the D-Bus connection and the lock.
package host
