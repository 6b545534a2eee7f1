// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package provider is the virtual-kubelet provider: it connects the Kubernetes API to the lifecycle engine to form one node.
// Run assembles the node from the subpackages: podsource (desired pods), statussink (pod status updates), staticpods (static
// and mirror pods), objects (objects that pods reference), nodestatus (the Node object), identity (node certificates),
// events, kubeletapi (the kubelet's HTTP API), hostconn (the host connection) and check (preflight checks). The engine comes
// from internal/engine, and components.go lists the features.
//
// Run drives the engine from podsource's own watch, because virtual-kubelet's PodController identifies pods by name instead of UID
// and deletes their API objects on a timer. NewEmbedded runs the same assembly under that controller, and package embedded passes
// it to virtual-kubelet's nodeutil.NewNode. The frontend interface is the only difference between the two.
//
// The package must not read flags (it only names them in messages) or depend on how pods are run.
//
// # Concurrency
//
// Run owns all components and waits for them before it returns; Embedded.Wait waits likewise. A Provider and an
// Embedded are safe for concurrent use. Pods passed to them are shared and must not be modified; pods they return are copies.
package provider
