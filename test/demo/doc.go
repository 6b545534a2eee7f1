// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command demo shows Tombolo's main job on one machine: a real control plane, a kubelet node, a "remote host" (a network namespace
// with only containerd and no route to the cluster's pods), tombolo host on it, tombolo node outside it, and a pod that kubectl
// creates, reads, enters and deletes. The pod calls a Service on the kubelet node by name.
//
// The demo leaves the cluster up; with the argument "down" it removes everything.
//
// The demo must do nothing that a user could not do by hand: it only runs commands and prints them.
//
// # Concurrency
//
// One goroutine, which waits for every command it starts.
package main
