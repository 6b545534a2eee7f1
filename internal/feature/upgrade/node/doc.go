// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node is the node's end of host upgrades. It publishes the host's version, sends the node's own binary to a host that runs
// another one, and confirms the binary once it works. The nodes of a release take turns through one Lease.
//
// A node keeps its turn for an hour after its host has soaked, and records in it whether the host is healthy. It records an absence at
// once, because a pool stops the node of a host that stays away. Older nodes ignore these phases, apart from their expiry.
//
// The package calls the host only after a connection is established and during an upgrade. All state belongs to one goroutine.
//
// # Confirmation and transfer
//
// The node confirms a binary once that has the right hash, has kept its connection for 10 s and reaches the container runtime. If the
// runtime reported NetworkReady before the transfer, it must still do so, unless the node process has restarted in between. A restart of
// the host or its node starts the soak over, and a lost link pauses it.
//
// The binary is compressed with gzip. The node adapts its rate to the link's latency, aiming to add at most 100 ms to other calls. An
// interrupted transfer starts over only with an older node or host. One that made no progress backs off for 1 minute, doubling up to a
// day, or for 30 s, growing by a quarter up to an hour, if it sent at most 64 KiB. If a node process crashes during a transfer,
// the rollout continues within 2 minutes.
//
// # Failures
//
// A failure is conclusive if the new binary rejected the configuration, panicked, or crashed in a loop with a fatal error. It stops the
// rollout, also after its host is gone. Every other failure is inconclusive, because a fault of the machine, the link or the cluster can
// cause it. The node then tries the same host again, with a new attempt, and the rollout stays stopped until that host has soaked or is
// missing. Retries do not count toward the limit. A restart of the node process starts the current delay over.
//
// A host that returns without the binary and without a failure, as after a reboot, is tried again. The fourth time is an inconclusive
// failure, and a restart of its node process resets that count.
//
// A missing host is no failure: another host becomes the canary. Only several missing hosts stop the rollout, for a limited time
// (missingBackoff), so a binary that takes its hosts down without a crash slows to one canary in six hours. A host that disconnects from a
// cordoned Node, or one that is being scaled down, is not missing.
//
// A host that lies can delay or stop the rollout, but cannot affect which binary another host gets.
//
// # Stored formats
//
// The Lease's annotation tombolo.dev/host-upgrades has each node's turn or failure, in JSON with version "1". With another version, no
// upgrade starts. The ConfigMap with the Lease's name has annotations for the limit and the soak time, which apply instead of the Lease's
// if the node can get it. An older node keeps a turn in the phase suspect, and counts it toward the limit until it expires.
package node
