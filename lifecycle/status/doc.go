// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package status generates pod statuses and writes them to the API server. Generate builds a PodStatus from a pod and its runtime
// status. Manager, the counterpart of the kubelet's status manager, caches each pod's latest status, retries until the API server
// accepts it, and finally deletes the Pod object.
//
// This package must not know how containers are started or stopped, or which client implements Sink. It never decides to
// terminate a pod. It reports its input, subject to three invariants: a terminal phase is final, a restart count never
// decreases, and a known exit code is never replaced by a synthetic one.
//
// # Concurrency
//
// Generate and the other functions are pure: they take the time as an argument and neither retain nor modify their input. A
// Manager is safe for concurrent use, and only Run blocks. Run owns the Manager's goroutines and waits for them before returning.
// At most one API call per pod is in flight, and a hung call for one pod does not delay others.
package status
