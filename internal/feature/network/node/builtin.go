// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

// BuiltIn reports whether the host has the built-in pod network or is about to get it. known is false until the host has responded.
func (c *Controller) BuiltIn() (yes, known bool) {
	builtIn := c.builtIn.Load()
	return builtIn != nil && *builtIn, builtIn != nil
}
