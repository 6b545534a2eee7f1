// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podrules holds the pod predicates that several lifecycle packages must evaluate identically: container kinds, restart
// policy, whether a new sandbox is needed, init progress, terminal phases, grace periods, and the host requests for hooks and
// probes. Sharing them keeps a pod's behavior (package podsync) consistent with its reported status (package status).
//
// This package must not know its callers. It depends only on a pod, its runtime status and the host's request types.
//
// # Kubelet source
//
// This package follows these files in k8s.io/kubernetes:
//
//   - pkg/kubelet/container/helpers.go (ShouldContainerBeRestarted, ShouldAllContainersRestart)
//   - pkg/kubelet/kuberuntime/util/util.go (PodSandboxChanged)
//   - pkg/kubelet/types/pod_update.go (IsStaticPod, IsCriticalPod)
//   - pkg/apis/core/v1/helper/qos/qos.go (ComputePodQOS)
//   - pkg/probe/http/request.go (NewRequestForHTTPGetAction)
//
// # Concurrency
//
// All functions are pure and neither retain nor modify their arguments.
package podrules
