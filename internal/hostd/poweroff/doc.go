// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package poweroff stops the containers and flushes their NFS shares when the machine powers off or reboots. The host process relays the
// traffic to a share in the cluster, so it must outlive both. Unlike the graceful shutdown of the feature shutdown, this needs no node
// and no setting, and changes no pod's status.
//
// A container that exits with 0 during a shutdown, or up to half a second before the shutdown was detected, is reported with the exit code
// 255. An exit code that the API server already has never changes.
//
// TerminatePods is for a shutdown that the machine decides on itself, and also runs the preStop hooks. The runtime does not identify
// sidecars, so all containers of a pod are signaled together.
//
// # Delaying the shutdown
//
// The host's unit allows 15 seconds for a stop, and an upgrade never replaces it. logind allows 5 seconds by default. The host therefore
// keeps a child process in a transient scope, which is ordered after the host's unit and the network mounts. systemd stops units in
// reverse order, so it signals that child first, and leaves those units alone until the child has exited. The child never outlives the
// host process, so nothing is installed, and a restart of the service does not involve this package.
//
// Neither this package nor the graceful shutdown delays "systemctl poweroff --force", which bypasses logind and stops no units.
// A cloud may also cut the power after its own time limit.
//
// # Stored format
//
// pods/UID/interrupted.json, of version 1, lists the containers that were running when the last shutdown began. None of them counts as
// successful after the boot, and their statuses have cri.AnnotationStoppedByShutdown.
//
// # Concurrency
//
// A Handler is safe for concurrent use. A goroutine that is stuck in the kernel on a share is abandoned, and ends with the process.
package poweroff
