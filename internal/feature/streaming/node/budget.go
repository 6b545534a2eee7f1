// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/binary"
	"net"
	"net/netip"
	"sync"
	"time"
)

const (
	// maxCalls limits the streams that are gRPC calls. Each has a fixed window of 2 MiB, which a stalled client fills. Further streams
	// use the tunnel, whose windows grow out of streaming.Limits.Budget.
	maxCalls = 8
	// burstGap is the pause after which a new stream no longer belongs to the same burst as the previous one.
	burstGap = time.Second
)

// ReserveCall reports whether the budget has room for a stream that is a gRPC call. If so, the caller must call release, which is
// idempotent, when that call has ended.
func (d *Dialer) ReserveCall() (release func(), ok bool) {
	if !d.calls.TryAcquire(1) {
		return nil, false
	}
	return sync.OnceFunc(func() { d.calls.Release(1) }), true
}

// reservedConn is a connection that holds the result of ReserveCall.
type reservedConn struct {
	net.Conn
	release func()
}

func (c reservedConn) Close() error {
	defer c.release()
	return c.Conn.Close()
}

// streamKind separates logs from exec, attach and port-forward.
type streamKind int

const (
	sessionStream streamKind = iota
	logStream
	streamKinds
)

// bursts gives the streams of one kind that open in quick succession the same source address. The tunnel leaves half of its free budget
// to other sources and serves the sources in turn, so a burst that stalls does not shrink the windows of later streams.
type bursts struct {
	count  uint32
	latest [streamKinds]burst
}

type burst struct {
	source   netip.AddrPort
	lastOpen time.Time
}

// source returns the source address of a stream that opens now.
func (b *bursts) source(kind streamKind, now time.Time) netip.AddrPort {
	current := &b.latest[kind]
	if !current.source.IsValid() || now.Sub(current.lastOpen) >= burstGap {
		b.count++
		var address [4]byte
		binary.BigEndian.PutUint32(address[:], b.count)
		current.source = netip.AddrPortFrom(netip.AddrFrom4(address), 0)
	}
	current.lastOpen = now
	return current.source
}
