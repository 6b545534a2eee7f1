// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package downward resolves downward API references, to pod metadata and container resources, for environment variables and
// volumes. Values that only the node knows, such as IP addresses, are left to the caller.
//
// # Kubelet source
//
// This package follows these files in k8s.io/kubernetes:
//
//   - pkg/kubelet/kubelet_pods.go (podFieldSelectorRuntimeValue, containerResourceRuntimeValue)
//   - pkg/kubelet/kubelet_resources.go
//   - pkg/fieldpath/fieldpath.go
//   - pkg/api/v1/resource/helpers.go (ExtractContainerResourceValue)
//
// # Concurrency
//
// All functions are pure and neither retain nor modify their arguments.
package downward
