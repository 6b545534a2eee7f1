// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command bench measures a node's overhead: the lifecycle of one pod and of a burst of pods, a restart, and idle usage. It measures bare
// CRI, the real kubelet, Tombolo over a unix socket, over TLS and over TLS with a 50 and a 150 ms round trip in rotating order, on
// identical hosts of one control plane. It prints each result with its ratio to bare CRI, because absolute numbers vary between machines
// and runs, and plots the main ones as SVG.
//
// With -kubelet-api, it measures kubectl's streams and the scrapes of the stats instead, through the API server. Their CPU time is that of
// the node agent's processes, without containerd's.
//
// With -profiles, it also records each round of a node with perf, which adds to the measured CPU time. Read a profile with
// "perf --buildid-dir DIR/symbols report -i FILE".
//
// No result makes the command fail. It must not depend on a node's internals, apart from the list of its processes.
//
// # Method
//
// A pod has one container, an image that is present and the default service account volume. Bare CRI sends only the runtime's own requests,
// without an API server or a volume. docs/performance.md has the results.
//
//   - A start or deletion lasts from the API request until a watcher sees the pod Ready, or gone. A burst reports its median and its last
//     pod.
//   - Round trips are the extra time of one start or deletion at a 1 s round trip over one at 50 ms, divided by 950 ms. The emulated WAN
//     delays only the link. Each single deletion follows a crash of the container, which can add up to two round trips. Image
//     pulls, hooks and subPaths would add more.
//   - After the rounds, the kubelet and one further Tombolo node with "profile: full" take turns with two workloads. That node stands for
//     each target over TLS, at its distance. The typical pod adds a ConfigMap, an init container, and an HTTP server with a readiness
//     probe. A Job's pod has one container that exits at once, and lasts until a watcher sees the phase Succeeded.
//   - A restart lasts from SIGKILL until a watcher sees the replacement container running.
//   - CPU per pod lifetime is the CPU time of the node agent's processes for one start and one deletion. Idle CPU and memory are those of
//     the same processes while the pods of the largest burst run. Memory is the sum of their PSS, so it counts the binary's shared pages
//     once.
//   - API writes and events are the requests per pod lifetime, as the API server counts them.
//
// -rounds, -bursts, -singles, -workloads, -idle and -targets select the measurements, and a JSON file holds every sample. -plot names the
// SVG file, and -input plots the JSON file of an earlier run.
//
// One pod's start waits for three round trips. A burst saturates the CPUs, so the round trip has no visible effect on it.
//
// The typical pod waits for eight round trips, and for one more if its init container runs for more than 5 s.
//
// # Concurrency
//
// One target works at a time. Pods of a burst are created by one goroutine each, and one goroutine watches them.
package main
