// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package watch detects pod changes by relisting the container runtime, like the kubelet's PLEG.
//
// A Watcher is safe for concurrent use. Each WatchPods call starts one goroutine for CRI events and waits for it on return.
package watch
