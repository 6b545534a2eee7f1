// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node extends the protection of a pod on a pool's host to the node pod, which relays that pod's connections. Karpenter and
// cluster-autoscaler then keep the worker under the node pod. The API server ignores the annotations in an eviction or a deletion, but
// Karpenter's own drain waits for them.
//
// Component reports whether the host has a protected pod, and runs only while a host holds the slot. The Annotator runs as long as the
// process, so that it also removes the annotations of an earlier container or of a host whose slot was freed.
//
// The Annotator uses server-side apply with one field manager per annotation, and never forces. The API server therefore keeps an
// annotation that the pod template or a user has set, whatever its value, and the Annotator stores no state.
package node
