// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package statussink is the status manager's client for the Kubernetes API. It gets pods, patches their status and deletes them.
// Writes have a UID precondition, so they never affect a recreated pod of the same name.
//
// Notifier writes statuses through virtual-kubelet's PodController instead.
//
// The package does not interpret statuses and does not retry; its caller does.
//
// # Concurrency
//
// A Sink and a Notifier are safe for concurrent use. Calls return when their context is canceled.
package statussink
