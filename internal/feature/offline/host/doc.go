// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host runs the lifecycle engine on the host, from the node's checkpoint, while no node process attends the pods.
//
// A Supervisor decides who acts on the host. When the node has been silent for TakeoverDelay, the Supervisor opens an epoch and
// starts an engine. While the epoch is open, the Supervisor rejects the calls of every node process that has not completed the
// hand-back: Resume stops the engine, the node writes the journal to the API, and Confirm admits the node. The node's next
// complete checkpoint closes the epoch. Only one engine thus acts at a time, and each step can be repeated.
//
// The offline engine is a lifecycle.Engine whose pod source, objects and status sink use files. It reaches the host through the same server
// as a node, over an in-memory connection, so the host policy and the once-only hooks apply to it. It never confirms a deletion, so it
// leaves a pod alone whose entry is missing or damaged.
//
// # Concurrency
//
// A Supervisor is safe for concurrent use. Admit, which every node call passes, does not wait for the disk unless the host changes
// its owner.
package host
