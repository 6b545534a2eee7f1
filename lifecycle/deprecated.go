// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

// Turning returns an error if the sync loop has stalled.
//
// Deprecated: Use LoopHealthy.
func (e *Engine) Turning() error { return e.LoopHealthy() }
