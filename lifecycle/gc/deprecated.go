// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package gc

// Soon requests an immediate pass.
//
// Deprecated: Use Trigger.
func (c *Collector) Soon() { c.Trigger() }
