// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package status implements "tombolo host status" and "tombolo host offline clear", which work without the cluster.
//
// Pods come from the container runtime and the checkpoint from its files. Only the state of the link and of the offline engine needs the
// host process, which serves it on a Unix socket in the root directory: a client sends one JSON request and reads one JSON response.
// An idle Server is one goroutine that is blocked in accept.
package status
