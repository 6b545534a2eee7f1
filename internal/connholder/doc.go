// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package connholder lets calls of the container runtime go on when this process ends, in whatever way. containerd takes a call whose client has
// gone for cancelled: it kills the container that it was starting, and the command that it was running in one. So each call that must not end
// like that has a connection of its own, and a second, idle process of the same program, the heir, has that connection open as well. When this process is gone, the heir
// waits for the answers, puts those that somebody will ask for into files, and ends.
//
// The heir dies with this process where the kernel ends both: in a container whose first process this is, and where a service manager kills all
// processes of a service. Then, and where no heir can be started, calls end with this process.
//
// It must not know what a call is for.
//
// # Concurrency
//
// A Heir may be used by any number of goroutines. Close waits for the calls that are under way, which end at once.
package connholder
