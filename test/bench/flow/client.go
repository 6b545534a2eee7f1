// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package flow

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

const (
	flowTimeout  = time.Minute
	startTimeout = 2 * time.Minute
)

// Work is the number of bytes or requests that a client completed, and the time that it took.
type Work struct {
	Count int64
	Took  time.Duration
}

// PerSecond is the rate of the work.
func (w Work) PerSecond() float64 { return float64(w.Count) / w.Took.Seconds() }

// Mbits is the rate of a transfer in Mbit/s.
func (w Work) Mbits() float64 { return w.PerSecond() * 8 / 1e6 }

// WithConn calls use with a new connection, and closes it.
func WithConn(ctx context.Context, network, address string, use func(net.Conn) error) error {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(flowTimeout)); err != nil {
		return err
	}
	return use(conn)
}

// Echo sends one byte and waits for the response.
func Echo(conn net.Conn) error {
	buffer := []byte{modeEcho}
	_, err := conn.Write(buffer)
	if err == nil {
		_, err = conn.Read(buffer)
	}
	return err
}

// EchoOnce calls Echo on a new TCP connection.
func EchoOnce(ctx context.Context, address string) error { return WithConn(ctx, "tcp", address, Echo) }

// Await waits until the server at the address responds.
func Await(ctx context.Context, address string) error {
	var last error
	if wait.PollUntilContextTimeout(ctx, time.Second, startTimeout, true, func(ctx context.Context) (bool, error) {
		// A connection that precedes kube-proxy's rules is never established.
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		last = EchoOnce(ctx, address)
		return last == nil, nil
	}) != nil {
		return fmt.Errorf("waiting for the server at %s: %w", address, last)
	}
	return nil
}

// Upload sends on one connection for a duration. The result includes the time until the server has read everything.
func Upload(ctx context.Context, address string, duration time.Duration) (Work, error) {
	return transfer(ctx, address, duration, modeSink, net.Conn.Write, func(conn *net.TCPConn) error {
		closeErr := conn.CloseWrite()
		_, err := io.Copy(io.Discard, conn)
		return errors.Join(closeErr, err)
	})
}

// Download receives on one connection for a duration. It ends with a reset, which discards buffered data before the next measurement.
func Download(ctx context.Context, address string, duration time.Duration) (Work, error) {
	return transfer(ctx, address, duration, modeSource, net.Conn.Read, func(conn *net.TCPConn) error { return conn.SetLinger(0) })
}

// transfer repeats move for a duration, and then calls finish.
func transfer(ctx context.Context, address string, duration time.Duration, mode byte,
	move func(net.Conn, []byte) (int, error), finish func(*net.TCPConn) error,
) (work Work, err error) {
	err = WithConn(ctx, "tcp", address, func(conn net.Conn) error {
		_, err := conn.Write([]byte{mode})
		begin, block := time.Now(), make([]byte, blockSize)
		for err == nil && time.Since(begin) < duration {
			var n int
			n, err = move(conn, block)
			work.Count += int64(n)
		}
		if err == nil {
			err = finish(conn.(*net.TCPConn))
		}
		work.Took = time.Since(begin)
		return err
	})
	return work, err
}
