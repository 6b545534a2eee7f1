// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node makes a node process give way to the pod that has replaced its own. The old pod may only be partitioned, so its kubelet
// does not stop it.
//
//   - With API access, the process watches its own pod, and exits when that object is deleted. It does not stop gracefully, because its
//     successor owns the Node and the slot from then on.
//   - Without API access, the process keeps serving, because the control plane may be down. It requests its host to look for a successor,
//     and exits if there is one. A rejected token counts as no access: it may have expired during an outage.
//   - A process starts only after it has read its pod. A partitioned kubelet restarts the container of a deleted pod, and fencing would
//     take that process for the newest.
//   - A process with a tls:// host first lets a deleted predecessor drain its connections. Any other host waits for the old process itself.
//
// While the searches of a reverse:// host fail, the process closes the main connection to it periodically. The host then finds the
// successor, or resumes its tunnels.
//
// A Guard is safe for concurrent use.
package node
