// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package liveness keeps a link's connection through a short outage, and closes it after a long one. It relies on the protocol
// above it to send a ping whenever nothing has arrived for ten seconds.
//
// A connection is silent after SilentAfter without data, and is closed after its timeout. If it runs over a socket from Expose,
// the package also limits TCP's retransmission backoff, so that traffic resumes soon after the outage. Such a socket also
// needs fewer and cheaper system calls for bulk data.
//
// # Concurrency
//
// A Conn is safe for concurrent use. It runs a timer and, during an outage, at most one goroutine, which Close waits for.
package liveness
