// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package events records Pod and Node events with the kubelet's event source (component "kubelet", host set to the node
// name), so that `kubectl describe` and other clients that filter by source find them.
//
// The package must not interpret events. client-go's correlator aggregates and rate-limits them with the kubelet's settings.
//
// # Concurrency
//
// A Recorder is safe for concurrent use. Recording never blocks: events are queued for the API server and dropped when the
// queue is full. Stop cancels the in-flight write but does not wait for it.
package events
