// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podsync reconciles a pod's sandbox and containers with its spec, like the kubelet's SyncPod. Sync compares a fresh
// runtime status with the spec (computeActions, a pure function) and executes the resulting actions:
//
//	computeActions ─► volumes ─► kills ─► removals (RestartAllContainers) ─► prune old init containers ─► sandbox
//	    ─► in-place resize ─► pending postStart hooks ─► ephemeral ─► init and sidecar ─► regular containers
//
// A failed step aborts the sync, but a failed container start blocks other starts only for a non-sidecar init container.
// Between syncs the Syncer keeps only waiting reasons, crash-loop backoff, postStart results, interrupted containers and
// applied cgroup settings. Each sync starts from the runtime's state, so it sees the effect of a call whose response was lost.
// A hook with no cached result is requested again; the host runs it once and records the result.
//
// A pass runs the steps of one sync. It delegates to configBuilder (CRI configs), cgroupSync (the pod cgroup and resizes), podImages
// (pulls), prefetcher and starter (container starts and postStart hooks), which share the pod's state in a scope.
//
// A limiter bounds how many new pods create their sandbox or first containers concurrently. Pods that ran before bypass it.
//
// This package must not know about pod phases and conditions (package status), when a pod is synced again (package podworker),
// or how a pod is terminated (package termination).
//
// # Concurrency
//
// A Syncer is safe for concurrent use on different pods. Calls to Sync for one pod UID must be sequential, each with a runtime
// status taken after the previous call returned. Canceling ctx, as the pod worker does on deletion, stops the sync before its
// next step and aborts an image pull or sandbox creation. CreateContainer and StartContainer calls are not aborted, so that no
// container starts unnoticed by the termination that follows.
package podsync
