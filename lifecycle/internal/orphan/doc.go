// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package orphan stops and removes what the runtime should not have:
//
//   - An orphan is a runtime pod that is neither desired nor owned by a pod worker. A cached list can be wrong, so the deletion is
//     confirmed with a live API read before a running orphan is killed, or one that this process never saw is removed.
//   - A stray is a sandbox or container that started after its pod had finished, such as the result of an abandoned RunPodSandbox.
//
// A pod that the API source never reported is stopped as an orphan only after a complete observation shows it running. A static pod is also
// stopped when a manifest defines a new pod with its name.
//
// A Manager is safe for concurrent use and never blocks its caller: API and runtime calls run in one goroutine per pod.
//
// # Kubelet source
//
// This package follows these files in k8s.io/kubernetes:
//
//   - pkg/kubelet/kubelet_pods.go (HandlePodCleanups)
//   - pkg/kubelet/kubelet.go (SyncTerminatingRuntimePod)
package orphan
