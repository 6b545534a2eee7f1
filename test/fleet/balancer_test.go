// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"net"
	"net/netip"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/poll"
)

// TestBalancerClosesDespiteAStalledBackend uses a backend that neither reads nor writes.
func TestBalancerClosesDespiteAStalledBackend(t *testing.T) {
	backend, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer backend.Close()
	balancer, err := NewBalancer(t.Context(), netip.MustParseAddr("127.0.0.1"), 1)
	if err != nil {
		t.Fatal(err)
	}
	balancer.SetBackend(0, backend.Addr().String())
	client, err := new(net.Dialer).DialContext(t.Context(), "tcp", balancer.Address())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	// A write times out once all buffers up to the backend are full.
	for chunk := make([]byte, 1<<20); err == nil; _, err = client.Write(chunk) {
		if err := client.SetWriteDeadline(time.Now().Add(200 * time.Millisecond)); err != nil {
			t.Fatal(err)
		}
	}
	if !os.IsTimeout(err) {
		t.Fatalf("a write failed before the buffers were full: %v", err)
	}

	var closed atomic.Bool
	go func() {
		balancer.Close()
		closed.Store(true)
	}()
	poll.Until(t, time.Minute, "the end of Close", closed.Load)
}
