// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package hooks runs container lifecycle hooks. It records each hook on disk first, so each hook runs once per container: a repeated call
// joins the running hook, and neither a retry nor a restart runs it again. If containerd restarts, the Runner waits for the hook's process.
// Only if that process is gone does a preStop hook run again, once.
//
// A Runner is safe for concurrent use. Each hook runs in its own goroutine, which outlives the caller and which Close waits for.
package hooks
