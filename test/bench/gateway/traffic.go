// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// The first byte of a TCP connection selects what the server does.
const (
	modeEcho byte = iota
	modeSource
	modeSink // read until EOF, and then close
)

const (
	rowFormat    = "%-36s %10s %10s   %s\n"
	samples      = 200
	transferTime = 2 * time.Second
	blockSize    = 128 << 10
	flowTimeout  = time.Minute
)

func serve(ctx context.Context, port int) error {
	address := ":" + strconv.Itoa(port)
	datagrams, err := new(net.ListenConfig).ListenPacket(ctx, "udp", address)
	if err != nil {
		return err
	}
	defer datagrams.Close()
	go func() {
		for buffer := make([]byte, 1); ; {
			_, from, err := datagrams.ReadFrom(buffer)
			if err != nil {
				return
			}
			_, _ = datagrams.WriteTo(buffer, from) // the client reports a lost response
		}
	}()
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { listener.Close() })
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go handle(conn)
	}
}

func handle(conn net.Conn) {
	defer conn.Close()
	buffer := make([]byte, 1)
	_, err := conn.Read(buffer)
	mode := buffer[0]
	if mode != modeEcho {
		buffer = make([]byte, blockSize)
	}
	for err == nil {
		if mode != modeSink {
			_, err = conn.Write(buffer)
		}
		if mode != modeSource && err == nil {
			_, err = conn.Read(buffer)
		}
	}
}

// A figure is measured once per round and path.
type metric struct {
	title   string
	measure func(ctx context.Context, address string) (float64, error)
}

var metrics = map[string]metric{
	"connect":  {"new connection and one echo, µs", newConnections},
	"tcp":      {"TCP round trip, µs", roundTrips("tcp")},
	"udp":      {"UDP round trip, µs", roundTrips("udp")},
	"upload":   {"one flow to the pod, Mbit/s", upload},
	"download": {"one flow from the pod, Mbit/s", download},
}

// compare prints one row per figure. The ratio is the median of the rounds' own ratios, so a change of the machine's load cancels out.
func compare(ctx context.Context, out io.Writer, rounds int, direct, gateway string, names []string) error {
	for _, address := range []string{direct, gateway} {
		var last error
		if wait.PollUntilContextTimeout(ctx, time.Second, startTimeout, true, func(ctx context.Context) (bool, error) {
			last = echoOnce(ctx, address)
			return last == nil, nil
		}) != nil {
			return fmt.Errorf("waiting for the server at %s: %w", address, last)
		}
	}
	for _, name := range names {
		f, known := metrics[name]
		if !known {
			return fmt.Errorf("unknown metric %q", name)
		}
		var base, through, ratios []float64
		for range rounds {
			a, directErr := f.measure(ctx, direct)
			b, err := f.measure(ctx, gateway)
			if err := errors.Join(directErr, err); err != nil {
				return fmt.Errorf("%s: %w", f.title, err)
			}
			base, through, ratios = append(base, a), append(through, b), append(ratios, b/a)
		}
		fmt.Fprintf(out, rowFormat, f.title, fmt.Sprintf("%.0f", median(base)), fmt.Sprintf("%.0f", median(through)),
			fmt.Sprintf("%.2f [%.2f-%.2f]", median(ratios), slices.Min(ratios), slices.Max(ratios)))
	}
	return nil
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// withConn calls use with a new connection, and closes it.
func withConn(ctx context.Context, network, address string, use func(net.Conn) error) error {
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

func echo(conn net.Conn) error {
	buffer := []byte{modeEcho}
	_, err := conn.Write(buffer)
	if err == nil {
		_, err = conn.Read(buffer)
	}
	return err
}

func echoOnce(ctx context.Context, address string) error { return withConn(ctx, "tcp", address, echo) }

// latency returns the median duration of a call in microseconds.
func latency(call func() error) (float64, error) {
	took := make([]float64, samples)
	for i := range took {
		begin := time.Now()
		if err := call(); err != nil {
			return 0, err
		}
		took[i] = time.Since(begin).Seconds() * 1e6
	}
	return median(took), nil
}

func newConnections(ctx context.Context, address string) (float64, error) {
	return latency(func() error { return echoOnce(ctx, address) })
}

func roundTrips(network string) func(context.Context, string) (float64, error) {
	return func(ctx context.Context, address string) (took float64, err error) {
		err = withConn(ctx, network, address, func(conn net.Conn) (err error) {
			took, err = latency(func() error { return echo(conn) })
			return err
		})
		return took, err
	}
}

// transfer repeats move for transferTime, calls finish, and returns the rate in Mbit/s.
func transfer(ctx context.Context, address string, mode byte, move func(net.Conn, []byte) (int, error), finish func(*net.TCPConn) error) (rate float64, err error) {
	err = withConn(ctx, "tcp", address, func(conn net.Conn) error {
		_, err := conn.Write([]byte{mode})
		begin, block, total := time.Now(), make([]byte, blockSize), 0
		for err == nil && time.Since(begin) < transferTime {
			var n int
			n, err = move(conn, block)
			total += n
		}
		if err == nil {
			err = finish(conn.(*net.TCPConn))
		}
		rate = float64(total) * 8 / 1e6 / time.Since(begin).Seconds()
		return err
	})
	return rate, err
}

// upload includes the time until the server has read everything.
func upload(ctx context.Context, address string) (float64, error) {
	return transfer(ctx, address, modeSink, net.Conn.Write, func(conn *net.TCPConn) error {
		closeErr := conn.CloseWrite()
		_, err := io.Copy(io.Discard, conn)
		return errors.Join(closeErr, err)
	})
}

// download ends with a reset, which discards buffered data before the next measurement.
func download(ctx context.Context, address string) (float64, error) {
	return transfer(ctx, address, modeSource, net.Conn.Read, func(conn *net.TCPConn) error { return conn.SetLinger(0) })
}
