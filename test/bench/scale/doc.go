// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command scale measures what a pool costs the cluster: the memory, CPU and API requests of a free slot, of a slot with a host and
// of a slot with pods, and the time for all hosts to join and to reconnect. With -services, it measures what a change of one
// endpoint costs a node, its host and their link instead. docs/scale.md has the results.
//
// The control plane, the pool's pods and "tombolo host" are real. The hosts' runtime is package fakecri, served by this process.
//
// No result makes the command fail.
package main
