// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podstore holds the desired pods of the node and their admission state, like the kubelet's pod manager. It performs no
// I/O and knows nothing of the runtime or the pod workers.
//
// A Store is safe for concurrent use. Callbacks run with the store locked: they may call the pod workers, but not the store.
// Stored pods are shared and must not be modified.
//
// # Kubelet source
//
// This package follows pkg/kubelet/pod/pod_manager.go in k8s.io/kubernetes.
package podstore
