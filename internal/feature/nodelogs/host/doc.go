// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host is the host's end of the kubelet API's /logs/. It serves the regular files and directories below one
// directory, and nothing that a symlink or ".." reaches outside it. It also serves the end of the host process's own log.
//
// A Service has no state and is safe for concurrent use.
package host
