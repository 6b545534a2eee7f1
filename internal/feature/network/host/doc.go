// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host is the host's end of NetworkService. It installs the built-in pod network, applies the cluster state that the
// node sends, and connects the captured traffic to the tunnels.
//
// The kernel state and the DNS fallback outlive the process, so local Services and names keep working without it.
//
// The package must not talk to the Kubernetes API.
//
// # Concurrency
//
// An Agent is safe for concurrent use. One mutex serializes all changes to the kernel; pod traffic never takes it.
package host
