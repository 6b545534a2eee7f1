// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package liveness

import (
	"io"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestIdleDetectionAndTimeout(t *testing.T) {
	const s = time.Second
	for name, tc := range map[string]struct {
		options Options
		// data holds the delays before each byte from the peer.
		data []time.Duration
		// changes holds the times at which OnSilence is called, and closed the time at which the connection is closed.
		changes []time.Duration
		closed  time.Duration
	}{
		"timeout":         {Options{Timeout: 60 * s}, []time.Duration{0}, []time.Duration{15 * s, 61 * s}, 61 * s},
		"pings":           {Options{Timeout: 20 * s}, []time.Duration{0, 13500 * time.Millisecond}, []time.Duration{28 * s, 34 * s}, 34 * s},
		"outage":          {Options{Timeout: 60 * s}, []time.Duration{0, 45500 * time.Millisecond}, []time.Duration{15 * s, 45500 * time.Millisecond, 60 * s, 106 * s}, 106 * s},
		"no data, ever":   {Options{Timeout: 60 * s}, nil, nil, 14 * s},
		"successor waits": {Options{Timeout: 60 * s, Superseded: func() bool { return true }}, []time.Duration{0}, nil, 15 * s},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				near, far := net.Pipe()
				begin := time.Now()
				var mu sync.Mutex
				var changes []time.Duration
				tc.options.OnSilence = func(silent bool) {
					mu.Lock()
					defer mu.Unlock()
					if changes = append(changes, time.Since(begin)); silent != (len(changes)%2 == 1) {
						t.Errorf("change %d reports silent=%t", len(changes), silent)
					}
				}
				conn := Watch(near, tc.options)
				go func() {
					for _, delay := range tc.data {
						time.Sleep(delay)
						_, _ = far.Write([]byte{0})
					}
				}()
				_, _ = io.Copy(io.Discard, conn)
				closed := time.Since(begin)
				_ = conn.Close()
				mu.Lock()
				defer mu.Unlock()
				if closed != tc.closed || !slices.Equal(changes, tc.changes) {
					t.Errorf("changes at %v and closed after %s, want %v and %s", changes, closed, tc.changes, tc.closed)
				}
			})
		})
	}
}
