// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostconn

import "time"

// Heard returns when data was last received from the host.
//
// Deprecated: Use LastSeen.
func (c *Connection) Heard() time.Time { return c.LastSeen() }
