// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	parallelDials = 32
	bulkChunk     = 32 << 10
	// bulkMinimum is how much each bulk flow transfers, next to the other flows, before load reports that it is loaded.
	bulkMinimum = 8 << 20
	// maxRetransmitDelay is Linux's. A download that was paused for minutes can have to wait for a retransmission.
	maxRetransmitDelay = 2 * time.Minute
)

// load opens the flows and prints "loaded". On SIGTERM it checks that none has failed.
func load(ctx context.Context, address string, bulk, stalled, idle int) error {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM)
	defer stop()
	idleConns, err := openAll(address, idle, request{Operation: opEcho, Size: 1})
	if err != nil {
		return fmt.Errorf("opening idle flows: %w", err)
	}
	// Half of the stalled flows have a client that does not read, and half have a server that does not read.
	unread, err := openAll(address, stalled/2, request{Operation: opSend, Size: math.MaxInt64})
	if err != nil {
		return fmt.Errorf("opening stalled flows: %w", err)
	}
	blocked, err := openAll(address, stalled-stalled/2, request{Operation: opStall})
	if err != nil {
		return fmt.Errorf("opening stalled flows: %w", err)
	}
	bulkConns, err := openAll(address, bulk, request{Operation: opEcho, Size: bulkChunk})
	if err != nil {
		return fmt.Errorf("opening bulk flows: %w", err)
	}

	group, ctx := errgroup.WithContext(ctx)
	for _, conn := range blocked {
		group.Go(func() error { return flood(ctx, conn) })
	}
	var loaded atomic.Int64
	for _, conn := range bulkConns {
		group.Go(func() error { return flood(ctx, conn) })
		group.Go(func() error {
			if _, err := io.CopyN(io.Discard, conn, bulkMinimum); err != nil {
				return fmt.Errorf("reading a bulk flow: %w", err)
			}
			if loaded.Add(1) == int64(bulk) {
				fmt.Println("loaded")
			}
			if _, err := io.Copy(io.Discard, conn); ctx.Err() == nil {
				return fmt.Errorf("a bulk flow ended: %w", errors.Join(err, io.ErrUnexpectedEOF))
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	idleErr := checkAll(idleConns, echoByte)
	// The garbage collector would otherwise close the idle flows at a random time.
	closeErr := checkAll(idleConns, (*net.TCPConn).Close)
	stalledErr := checkAll(unread, resume)
	return errors.Join(idleErr, closeErr, stalledErr)
}

// pause opens downloads that it does not read, and an idle connection, and prints "loaded". On SIGTERM it checks that all continue.
func pause(ctx context.Context, address string, downloads int) error {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM)
	defer stop()
	idle, err := openAll(address, 1, request{Operation: opIdleEcho, Size: 1})
	if err != nil {
		return err
	}
	paused := make([]*net.TCPConn, downloads)
	var group errgroup.Group
	group.SetLimit(parallelDials)
	for i := range paused {
		group.Go(func() (err error) {
			paused[i], err = open(address, dialTimeout, request{Operation: opSendLean, Size: math.MaxInt64})
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	fmt.Println("loaded")
	<-ctx.Done()
	idleErr := checkAll(idle, echoByte)
	return errors.Join(idleErr, checkAll(paused, func(conn *net.TCPConn) error {
		deadlineErr := conn.SetDeadline(time.Now().Add(maxRetransmitDelay + dialTimeout))
		resumeErr := resume(conn)
		return errors.Join(deadlineErr, resumeErr, conn.Close())
	}))
}

func openAll(address string, n int, r request) ([]*net.TCPConn, error) {
	conns := make([]*net.TCPConn, n)
	group, ctx := errgroup.WithContext(context.Background())
	group.SetLimit(parallelDials)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		group.Go(func() (err error) {
			conns[i], err = open(address, dialTimeout, r)
			if err != nil {
				return err
			}
			return limitBuffers(conns[i])
		})
	}
	return conns, group.Wait()
}

// flood writes until ctx ends, and then interrupts the connection's reader too.
func flood(ctx context.Context, conn *net.TCPConn) error {
	context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	var err error
	for chunk := make([]byte, bulkChunk); err == nil; {
		_, err = conn.Write(chunk)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil
	}
	return err
}

// checkAll reports how many flows have failed, which distinguishes the reset of a flow from that of its tunnel.
func checkAll(conns []*net.TCPConn, check func(*net.TCPConn) error) error {
	var group errgroup.Group
	group.SetLimit(parallelDials)
	var failed atomic.Int64
	for _, conn := range conns {
		group.Go(func() error {
			err := errors.Join(conn.SetDeadline(time.Now().Add(dialTimeout)), check(conn))
			if err != nil {
				failed.Add(1)
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("%d of %d flows failed, first by %w", failed.Load(), len(conns), err)
	}
	return nil
}

func echoByte(conn *net.TCPConn) error {
	_, err := conn.Write([]byte{0})
	if err == nil {
		_, err = conn.Read(make([]byte, 1))
	}
	if err != nil {
		return fmt.Errorf("using an idle flow: %w", err)
	}
	return nil
}

// resume reads more than the client's own socket buffer holds, which fails if the flow was reset while it was stalled.
func resume(conn *net.TCPConn) error {
	if n, err := io.CopyN(io.Discard, conn, 512<<10); err != nil {
		return fmt.Errorf("resuming a stalled flow, after %d bytes: %w", n, err)
	}
	return nil
}
