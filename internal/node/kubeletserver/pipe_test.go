// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"crypto/tls"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"
)

// suspendedConn is a resumableConn whose link is down until resumed is closed.
type suspendedConn struct {
	net.Conn
	resumed chan struct{}
}

func (c suspendedConn) RoundTrip(ctx context.Context) {
	select {
	case <-c.resumed:
	case <-ctx.Done():
	}
}

func TestPingsAreHeldWhileTheLinkIsDown(t *testing.T) {
	const outage = time.Minute
	for _, scheme := range []string{"http", "https"} {
		synctest.Test(t, func(t *testing.T) {
			conn := suspendedConn{resumed: make(chan struct{})}
			p := &pipe{backend: conn, clock: clock.RealClock{}}
			if scheme == "https" {
				p.backend = tls.Client(conn, &tls.Config{MinVersion: tls.VersionTLS12})
			}
			began := time.Now()
			time.AfterFunc(outage, func() { close(conn.resumed) })
			if !p.awaitQuiet(t.Context()) {
				t.Fatalf("%s: the pings were never released", scheme)
			}
			if held := time.Since(began); held != outage+pingQuiet {
				t.Errorf("%s: the pings were held for %s, want %s", scheme, held, outage+pingQuiet)
			}
		})
	}
}
