// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostconn

import (
	"errors"
	"time"

	"github.com/tombolo-dev/tombolo/internal/host/remote"
)

// skew records that the host is reachable but runs an unsupported version.
type skew struct {
	since time.Time
	err   error
}

// Outdated returns since when and why the host, as last connected, has been too old for the node to run pods on it. The error is nil for
// any other host. Only the calls that its upgrade needs reach an outdated host, and the others fail with Unavailable.
func (c *Connection) Outdated() (since time.Time, err error) {
	if found := c.outdated.Load(); found != nil {
		return found.since, found.err
	}
	return time.Time{}, nil
}

// negotiated returns the callback that records the result of version negotiation. It is called once per connection, never
// concurrently.
func (c *Connection) negotiated(o Options) func(host string, err error) {
	return func(host string, err error) {
		c.version.Store(&host)
		record, other := &c.skew, &c.outdated
		if _, outdated := errors.AsType[*remote.OutdatedError](err); outdated {
			record, other = other, record
		}
		other.Store(nil)
		switch previous := record.Load(); {
		case err == nil:
			record.Store(nil)
			if host != o.Version {
				o.Logger.Info("Host runs a different but compatible version", "target", c.Target, "host_version", host, "version", o.Version)
			}
		case previous == nil || previous.err.Error() != err.Error():
			record.Store(&skew{since: o.Clock.Now(), err: err})
			o.Logger.Error("Host version is incompatible", "target", c.Target, "error", err)
		}
	}
}
