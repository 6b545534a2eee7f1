// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podref builds the object references for pod and container events. A container reference has a field path such as
// "spec.containers{web}", which `kubectl describe` and dashboards use to attribute the event. Callers record the events.
//
// # Kubelet source
//
// This package follows pkg/kubelet/container/ref.go (GenerateContainerRef) in k8s.io/kubernetes.
//
// # Concurrency
//
// All functions are pure and neither retain nor modify their arguments.
package podref
