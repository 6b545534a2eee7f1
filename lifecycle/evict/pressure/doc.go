// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pressure implements the kubelet's node-pressure eviction on the signals of a remote host: thresholds, node conditions,
// allocatable resources, the ranking of pods and the eviction messages. Everything but Manager is pure.
//
// The host's polled facts only raise conditions and start a pass. A pod is evicted on signals that were read for that decision, so
// stale signals and a lost link evict nothing.
//
// If the reservations and the hard threshold leave no memory for pods, the reserved memory is not enforced. Pods are still evicted when the
// host itself runs low.
//
// # Concurrency
//
// Manager.Run has one goroutine per condition, so that a slow disk measurement does not delay the response to memory pressure.
// Manager.Conditions may be called from any goroutine. A Tracker is not safe for concurrent use.
package pressure
