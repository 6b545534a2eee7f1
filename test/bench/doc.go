// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command bench measures a node's overhead: the lifecycle of one pod and of a burst of pods, a restart, and idle usage. It measures bare
// CRI, the real kubelet, Tombolo over a unix socket, over TLS and over TLS with a 50 ms round trip in turn, round by round, on identical
// hosts of one control plane. It prints each result with its ratio to bare CRI, because absolute numbers vary between machines and runs,
// and plots the main ones as SVG.
//
// With -sandboxes, it compares the start of a pod sandbox with the built-in CNI plugin and with the bridge plugin instead.
//
// With -profiles, it also records each round of a node with perf, which adds to the measured CPU time. Read a profile with
// "perf --buildid-dir DIR/symbols report -i FILE".
//
// No result makes the command fail. It must not depend on a node's internals, apart from the list of its processes.
//
// # Concurrency
//
// One target works at a time. Pods of a burst are created by one goroutine each, and one goroutine watches them.
package main
