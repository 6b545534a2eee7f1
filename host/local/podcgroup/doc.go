// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podcgroup manages the pod and QoS cgroups on the local machine, under the top-level cgroup "tombolo". The runtime
// creates container cgroups under the pod's cgroup.
//
// It supports cgroup v1 and v2 with the runtime's driver, cgroupfs or systemd, through github.com/opencontainers/cgroups. Callers
// compute a pod's resources; this package must not depend on the Kubernetes API or, except for resource units, on the runtime.
//
// # Concurrency
//
// A Manager is safe for concurrent use, but the caller must serialize calls for the same pod.
package podcgroup
