// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podworker runs one goroutine and one state machine per pod UID, like the kubelet's pod workers.
//
//	         Update(create, sync)
//	(none) ─────────────────────► SYNC ───────────────┐
//	                                │ terminatingAt set: deleted, terminal phase, killed, orphaned or completed
//	                                ▼
//	                           TERMINATING  repeated until every container has stopped
//	                                │ terminatedAt set
//	                                ▼
//	                           TERMINATED   repeated until the pod's directories are released
//	                                │ finished
//	                                ▼
//	                           tracked until the UID is no longer desired
//
// The phase is derived from timestamps that are never cleared, so it only moves forward. The Steps interface implements the work of
// each phase. This package decides which step runs when and with what deadline, and ensures that a step never sees a runtime status
// older than the previous step's changes. It must not depend on what a step does, the runtime, the API client or volumes.
//
// # The termination deadline
//
// The deadline is absolute and only moves earlier, with one exception. If the host is unreachable across the deadline, the first step that
// reaches it restores the lost time, once: at most lateGrace, or the grace period if that is shorter. If the grace period was shortened and
// the original deadline is still ahead, the extension ends there. A forced deletion gets no extension. Without this rule, a link outage
// would cost a container the hook and the graceful stop that it keeps across a restart of the node process.
//
// # Kubelet source
//
// This package follows pkg/kubelet/pod_workers.go in k8s.io/kubernetes.
//
// # Concurrency
//
// Workers is safe for concurrent use, and Update never blocks. The steps of one pod run serially; the latest update wins and
// intermediate ones are dropped. A running step is canceled when its pod starts terminating or its termination deadline is
// shortened. A worker's goroutine exits when its pod is finished or the context of New is canceled; Wait waits for all of them.
package podworker
