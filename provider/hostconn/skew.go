// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostconn

import "time"

// skew records that the host is reachable but runs an incompatible version.
type skew struct {
	since time.Time
	err   error
}

// negotiated returns the callback that records the result of version negotiation. It is called once per connection, never
// concurrently.
func (c *Connection) negotiated(o Options) func(host string, err error) {
	return func(host string, err error) {
		previous := c.skew.Load()
		switch {
		case err == nil:
			c.skew.Store(nil)
			if host != o.Version {
				o.Logger.Info("Host runs a different but compatible version", "target", c.Target, "host_version", host, "version", o.Version)
			}
		case previous == nil || previous.err.Error() != err.Error():
			c.skew.Store(&skew{since: o.Clock.Now(), err: err})
			o.Logger.Error("Host version is incompatible", "target", c.Target, "error", err)
		}
	}
}
