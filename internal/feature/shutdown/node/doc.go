// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node is the node's end of graceful shutdown. It requests the host's inhibitor lock, has the engine terminate the
// pods when the host starts to shut down, and then releases the lock. The node process outlives the shutdown, so it also returns
// the node to service after a reboot or a canceled shutdown.
//
// Manager.Err is safe for concurrent use. All other state belongs to the goroutine of Manager.Run.
//
// A cancellation spares the priority groups that have not started to terminate. With ssh:// and unix://, the host's lock ends with the SSH
// connection or the node process.
//
// If InhibitDelayMaxSec is less than the total grace period, all periods shrink by the same factor. A priority group without pods does not
// count toward the total. The shutdown continues when the API server has the pods' final statuses, or at the latest at the deadline.
//
// # The reserve
//
// The last 3 s of the total delay, at most a quarter, are reserved for killing the remaining containers and reporting their exits.
package node
