// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command kind runs the steps of package show on a kind cluster, with the README's values. The machine is another container of kind's
// node image, which joins with the printed join line. Both containers pull busybox from Docker Hub.
//
// The command runs in the repository's root directory, and leaves the cluster running. It creates two containers, their volumes, a network
// and the directory bin/demo-kind, and removes them with the argument "down". The node image stays in the engine's store. The user's
// kubeconfig and other kind clusters are not changed.
//
// Before the long build, the command checks kind's version and, with the command kernelcheck, the engine's kernel. After a failed step it
// prints the pods that are not ready. Like kind's nodes, the machine tolerates a nearly full disk, and returns after a restart of Docker.
//
// The command must work on macOS, where the engine runs in a VM. It therefore imports no Linux-only package, builds the image for the
// engine's architecture, and never connects to a container's address.
//
// # Concurrency
//
// One goroutine, which waits for every command it starts.
package main
