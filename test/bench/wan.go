// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// wanRoundTrip is the round-trip time of the target tombolo-wan.
	wanRoundTrip = 50 * time.Millisecond
	// farRoundTrip is that of the target tombolo-far.
	farRoundTrip = 150 * time.Millisecond
	// countingRoundTrip is the round-trip time at which round trips are counted. It is long, so that noise adds only a fraction of one.
	countingRoundTrip = time.Second
)

// wan is a TCP relay on loopback that delays both directions and does not limit the bandwidth.
type wan struct {
	roundTrip atomic.Int64 // a time.Duration
	relays    *sync.WaitGroup
}

func (w *wan) setRoundTrip(d time.Duration) { w.roundTrip.Store(int64(d)) }

// listen relays connections to an address until ctx is done, and returns the relay's own address.
func (w *wan) listen(ctx context.Context, to string) (string, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	w.relays.Go(func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			out, err := (&net.Dialer{}).DialContext(ctx, "tcp", to)
			if err != nil {
				_ = in.Close()
				continue
			}
			stop := context.AfterFunc(ctx, func() { _ = errors.Join(in.Close(), out.Close()) })
			w.relays.Go(func() { defer stop(); w.forward(out, in) })
			w.relays.Go(func() { w.forward(in, out) })
		}
	})
	return listener.Addr().String(), nil
}

// forward carries one direction until either connection fails.
func (w *wan) forward(to, from net.Conn) {
	type segment struct {
		data []byte
		due  time.Time
	}
	inFlight := make(chan segment, 1<<12)
	w.relays.Go(func() {
		defer to.Close()
		for s := range inFlight {
			time.Sleep(time.Until(s.due))
			if _, err := to.Write(s.data); err != nil {
				_ = from.Close()
			}
		}
	})
	defer close(inFlight)
	buffer := make([]byte, 64<<10)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		inFlight <- segment{append([]byte(nil), buffer[:n]...), time.Now().Add(time.Duration(w.roundTrip.Load()) / 2)}
	}
}
