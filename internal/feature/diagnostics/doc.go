// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package diagnostics has the kubelet API routes and the response that kubectl tombolo status reads from a node, and the text
// format of findings, which the plugin shares with tombolo check. It also explains why a pod is not ready, for both status commands.
// The plugin imports it, so it must build for macOS and Windows.
package diagnostics
