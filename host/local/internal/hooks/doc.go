// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package hooks runs container lifecycle hooks. It records each hook on disk first, so a restart does not run the hook again.
//
// A Runner is safe for concurrent use. Each hook runs in its own goroutine, which outlives the caller and which Close waits for.
package hooks
