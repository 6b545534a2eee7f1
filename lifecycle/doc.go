// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package lifecycle runs pods on a host: it does the kubelet's work between the API server and the container runtime. Engine
// wires these components together:
//
//	admission    admission checks                   podworker    one goroutine and state machine per pod
//	pleg         pod lifecycle event generator      podsync      computes and applies sandbox and container actions
//	termination  graceful container termination     exithook     preStop hooks after a container exits on its own
//	probe        startup, liveness and readiness    resize       in-place pod resize
//	status       pod status generation and updates  evict        eviction for exceeded ephemeral storage limits
//	gc           container and sandbox GC           image, volume, podenv, downward, podref, podrules
//
// The desired pods and their admission state are kept in internal/podstore. Runtime pods that should not exist are cleaned up by
// internal/orphan.
//
// Engine itself is the sync loop and the exported API. Each other concern is a type that holds only what it uses, and assemble
// creates them in dependency order:
//
//	podSteps         the pod worker's steps          publisher        status generation
//	podStopper       stops a pod and confirms it     podKiller        fails a pod, and records why
//	admitter         admission and preemption        resizeAdmitter   admission of in-place resizes
//	limitEvictor     ephemeral storage eviction      pressureEvictor  node-pressure eviction
//	shutdownManager  graceful node shutdown          podView, podIPs, qosCgroups, reachability, reclaimPolicy, substitutedDirs
//
// The engine reaches the outside through small interfaces: PodSource (desired pods), Runtime and batch.Calls (CRI), host.Host (files,
// hooks and machine info), Machine (node state) and status.Sink (API server). It must not depend on virtual-kubelet.
//
// # The calls of a start
//
// A new pod with one container and a present image passes Engine.handlePodAdded, admitter.admit, its worker's podSteps.SyncPod, and
// podsync's Syncer.Sync. It waits for three round trips on the link:
//
//  1. pass.prepare creates the pod's directory, volumes and cgroup, concurrently.
//  2. pass.ensureSandbox calls RunSandboxAndInspect. Meanwhile, the prefetcher checks the image and prepares the container's files.
//  3. starter.start calls CreateAndStart. On the host, batchService.CallAndInspect dispatches CreateContainer, EnsureHostsFile and
//     StartContainer through the host policy, and inspects the pod, which saves the PLEG's relist.
//
// Each further container adds one round trip, and so do the exit of an init container, a readiness probe and the enforcement of
// NetworkPolicy. A deletion passes handlePodUpdated, podSteps.SyncTerminatingPod and SyncTerminatedPod, and the status writer then deletes
// the API object. Without preStop hooks, that also takes three round trips.
//
// # Kubelet source
//
// This package follows these files in k8s.io/kubernetes:
//
//   - pkg/kubelet/kubelet.go (syncLoop, HandlePodAdditions, SyncPod, SyncTerminatingPod, SyncTerminatedPod)
//   - pkg/kubelet/kubelet_pods.go (HandlePodCleanups)
//   - pkg/kubelet/active_deadline.go
//
// # Differences from the kubelet
//
// docs/differences.md has the differences that users commonly meet. The subpackages document the rarer ones.
//
//   - When the runtime has a pod that the pod list lacks, the kubelet stops and removes it after the first list. Tombolo first confirms its
//     absence with a live API read. A truncated list must not stop pods.
//   - When "tombolo host" restarts during an httpGet hook, Tombolo does not resend the request, because hooks are rarely safe to run twice.
//     It replaces the container after postStart, or stops it after preStop. A restarted kubelet loses the hook, and reruns preStop.
//   - When a running pod would no longer be admitted after a restart, for example because a node label was removed, the kubelet fails the
//     pod. Tombolo keeps it running, because a restart must not affect pods.
//   - When a container with imagePullPolicy Always restarts while the registry is unreachable, the kubelet fails the restart. The offline
//     engine reuses the image of the previous run, because an outage usually includes the registry.
//
// # Unbounded inputs
//
// These inputs have no limit of their own:
//
//   - The labels and ephemeral containers that are added to a running pod. The API server's limit for an object applies.
//   - The nodePublishSecretRef Secrets of inline CSI volumes, which the node holds while their driver works.
//   - The output of exec probes and hooks, of which the host briefly holds up to 16 MiB each.
//   - The sum of a host's responses, each of which has at most 16 MiB. A compromised host can thus exhaust its own node process.
//
// # Concurrency
//
// Engine.Run owns all goroutines of the engine and waits for them before it returns. A single sync loop handles pod events, PLEG
// events and timers. It only updates maps and wakes pod workers, so it never blocks on a pod, and it makes no decision before the
// first complete relist. All work for one pod runs in that pod's worker. When the context of Run is canceled, the workers stop and
// containers keep running.
package lifecycle
