// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package exithook runs the preStop hooks of containers that exited on their own, for pods that opt in with the
// tombolo.dev/prestop-on-exit annotation. The hooks run after the last regular container exits and before the sandbox is
// stopped, and count against the pod's grace period.
//
// An exec hook runs in a new container in the pod's sandbox (cri.ContainerInput.ExitHook). The runtime allows that container's
// name only once, so its state records the hook's progress across restarts of the node process:
//
//	absent ─► create ─► created ─► start ─► running ─► wait ─► exited: done, never rerun
//
// The host runs and records httpGet and sleep hooks. It also records whether a container's normal preStop hook was started, in
// which case the exit hook is skipped.
//
// This package must not know how a pod's phase is computed or how containers are stopped. Due is pure; Runner has the side effects.
//
// A hook that starts late gets at least one second. If the pod is deleted after it has completed, the hooks still run, within the shorter
// of the pod's and the deletion's grace periods.
//
// If the pod is deleted, evicted or marked as Failed while a regular container still runs, the containers that had already exited get no
// hook.
//
// A node process that starts after the pod's deletion has to infer whether the pod completed first: see Due. After a forced deletion, that
// process has no pod object, and stops any running hook.
//
// # Kubelet source
//
// The kubelet has no counterpart to this package.
//
// # Concurrency
//
// A Runner is safe for concurrent use on different pods; calls for one pod UID must be sequential, as in a pod worker. Run waits
// for its goroutines. Canceling ctx leaves hooks running, and the next call joins them.
package exithook
