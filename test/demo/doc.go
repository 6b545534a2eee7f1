// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command demo shows Tombolo on one machine. It starts a real control plane, an ordinary node with a kubelet, and a host: a set of
// namespaces behind a NAT router, with only containerd and no route to the cluster's pods. It then installs the chart, joins the host, lets
// a Deployment overflow onto it, calls a Service in each direction, cuts the link, and deletes a pod that has a preStop hook.
//
// Package show has these steps, and the command in the directory kind runs them on a kind cluster. This demo differs from a real
// installation in three ways: it imports the images instead of pulling them, a NodePort replaces the load balancer, and it starts
// tombolo host itself, because the host has no systemd.
//
// The demo runs in the repository's root directory, and leaves the cluster running. With the argument "down", it removes everything.
// preflight.sh checks the machine first. It is a shell script because it must fail before anything is compiled.
//
// # Concurrency
//
// One goroutine, which waits for every command it starts.
package main
