// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"time"
)

// A stream is a sequence of chunks of the payload, each after its send time in Unix milliseconds. It ends with a zero time and the
// SHA-256 of the chunks.
const (
	streamChunk  = 64 << 10
	streamPeriod = 25 * time.Millisecond
)

// sendStream writes a stream until control ends.
func sendStream(w io.Writer, control io.Reader) error {
	stop := make(chan struct{})
	go func() {
		defer close(stop)
		_, _ = io.Copy(io.Discard, control) // a broken connection also fails the next write
	}()
	sum := sha256.New()
	source, record := io.TeeReader(payload(), sum), make([]byte, 8+streamChunk)
	for tick := time.Tick(streamPeriod); ; {
		select {
		case <-stop:
			_, err := w.Write(sum.Sum(make([]byte, 8)))
			return err
		case <-tick:
		}
		binary.BigEndian.PutUint64(record, uint64(time.Now().UnixMilli()))
		if _, err := io.ReadFull(source, record[8:]); err != nil {
			return err
		}
		if _, err := w.Write(record); err != nil {
			return err
		}
	}
}

// verifyStream reads a stream up to EOF, and fails at the first chunk that differs from the payload. It reports each chunk's send and
// receive time, and finally the checksum.
func verifyStream(r io.Reader, report io.Writer) error {
	sum, source := sha256.New(), payload()
	got, want := make([]byte, streamChunk), make([]byte, streamChunk)
	size := 0
	for ; ; size += streamChunk {
		var sent int64
		if err := binary.Read(r, binary.BigEndian, &sent); err != nil {
			return fmt.Errorf("reading after %d bytes: %w", size, err)
		}
		if sent == 0 {
			break
		}
		if _, err := io.ReadFull(io.TeeReader(r, sum), got); err != nil {
			return fmt.Errorf("reading after %d bytes: %w", size, err)
		}
		if _, err := io.ReadFull(source, want); err != nil {
			return err
		}
		if !bytes.Equal(got, want) {
			return fmt.Errorf("the chunk after %d bytes differs from the payload", size)
		}
		if _, err := fmt.Fprintln(report, sent, time.Now().UnixMilli()); err != nil {
			return err
		}
	}
	sent, err := io.ReadAll(r)
	if err != nil {
		return fmt.Errorf("reading the checksum: %w", err)
	}
	if received := sum.Sum(nil); !bytes.Equal(sent, received) {
		return fmt.Errorf("received %d bytes with the checksum %x, want %x", size, received, sent)
	}
	_, err = fmt.Fprintf(report, "verified %d bytes, SHA-256 %x\n", size, sent)
	return err
}

// streamUp prints the server's reports, which include a failed verification.
func streamUp(address string) error {
	conn, err := open(address, dialTimeout, request{Operation: opVerify})
	if err != nil {
		return err
	}
	defer conn.Close()
	go closeWriteAfter(conn, func() error { return sendStream(conn, os.Stdin) })
	_, err = io.Copy(os.Stdout, conn)
	return err
}

func streamDown(address string) error {
	conn, err := open(address, dialTimeout, request{Operation: opStream})
	if err != nil {
		return err
	}
	defer conn.Close()
	go closeWriteAfter(conn, func() error {
		_, err := io.Copy(io.Discard, os.Stdin)
		return err
	})
	return verifyStream(conn, os.Stdout)
}

// closeWriteAfter half-closes the connection when work returns. It prints an error, because the kernel reports a reset only once, and
// the connection's reader may therefore see only EOF.
func closeWriteAfter(conn *net.TCPConn, work func() error) {
	err := work()
	if err == nil {
		err = conn.CloseWrite()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
}
