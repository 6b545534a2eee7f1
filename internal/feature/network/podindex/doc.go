// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podindex holds the pods of a cluster by address, in little memory: each node process has its own copy.
//
// A record has only what routing and NetworkPolicy need. Pods with the same namespace, labels and named ports, such as those of a
// ReplicaSet, share one copy of them. A pod with labels of its own, as in a StatefulSet, thus costs several times as much.
//
// The package is pure. An Index is a pair of copy-on-write B-trees, so neither a change nor a clone goes through all pods. One goroutine
// may change and clone an Index, while any number read a clone that no longer changes.
package podindex
