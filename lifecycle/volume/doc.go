// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package volume sets up a pod's volumes on the host, keeps their contents current, and computes container mounts. It supports
// emptyDir, hostPath, configMap, secret, downwardAPI, projected and CSI volumes, and PVCs bound to a PV that a Plugin supports.
// Package admission rejects pods with other volume types.
//
// All file operations are delegated to the host. The caller drives the lifecycle: Prepare before creating containers, Refresh
// when a volume's source changes, and Cleanup after the last container has stopped. Volume contents are never retained or
// logged; a digest tracks whether the host has the current version.
//
// # Concurrency
//
// A Manager is safe for concurrent use and runs no background goroutines. Calls for one pod must be sequential, as they are
// from its pod worker. Calls for different pods do not block each other. Prepare calls the host and the API objects from up to
// Options.Parallel goroutines.
package volume
