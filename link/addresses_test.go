// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"net"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"
)

func TestOnlyAddressIsDialedEvenIfItIsSuspect(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	address := listener.Addr().String()
	if _, err := dialTCPExcept(t.Context(), address, func(ipPort string) bool { return ipPort == address }); err == nil {
		t.Fatal("the skipped address was dialed")
	}
	clk := clocktesting.NewFakeClock(time.Now())
	picker := &addressPicker{dialExcept: dialTCPExcept, clock: clk, unconfirmed: map[string]time.Time{}}
	for range 2 {
		conn, err := picker.dial(t.Context(), address)
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.Close()
		if since := picker.unconfirmed[address]; !since.Equal(clk.Now()) {
			t.Errorf("the address is unconfirmed since %s, want %s", since, clk.Now())
		}
		clk.Step(suspectAfter)
	}
}
