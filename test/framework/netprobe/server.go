// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"os"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
)

// A request is the first message of a TCP connection.
type request struct {
	Operation operation
	Size      int64
}

type operation uint8

const (
	opName     operation = iota // respond with the host name
	opChecksum                  // read until EOF, then respond with the checksum
	opSend                      // send Size bytes of the payload
	opEcho                      // echo until the connection ends
	opReset                     // read one byte, then reset the connection
	opAwaitEnd                  // send one byte, wait for the connection to end, and record whether it was reset
	opWasReset                  // respond with the record of opAwaitEnd
	opStall                     // never read again
	opSource                    // respond with the host name and the client's address
	opVerify                    // verify a stream, and respond with the reports
	opStream                    // send a stream until the client half-closes the connection
	opSlowName                  // respond with the host name after slowTime
	opTrickle                   // read slowly until the connection ends, and print the result
	opBusy                      // read only after busyTime, and print the result
	opSendLean                  // like opSend, with a small send buffer
	opIdleEcho                  // like opEcho, without keepalive
)

// setKeepAlive turns keepalive off for the operations that must outlast an outage. Go's default ends an idle connection after 150 s of it.
func (op operation) setKeepAlive(conn *net.TCPConn) error {
	if op != opVerify && op != opStream && op != opSendLean && op != opIdleEcho {
		return nil
	}
	return conn.SetKeepAlive(false)
}

const socketBuffer = 128 << 10

// limitBuffers keeps a socket's buffers from growing to several MiB. All machines of a testbed share one kernel, which drops packets of
// any connection once their buffers together exceed net.ipv4.tcp_mem.
func limitBuffers(conn *net.TCPConn) error {
	return errors.Join(conn.SetReadBuffer(socketBuffer), conn.SetWriteBuffer(socketBuffer))
}

// payload is the same endless stream in each process.
func payload() io.Reader { return rand.NewChaCha8([32]byte{}) }

func checksum(r io.Reader) (string, error) {
	h := sha256.New()
	n, err := io.Copy(h, r)
	return fmt.Sprintf("%d bytes, SHA-256 %x", n, h.Sum(nil)), err
}

type server struct {
	name     string
	wasReset chan bool
}

func serve() error {
	name, err := os.Hostname()
	if err != nil {
		return err
	}
	s := &server{name: name, wasReset: make(chan bool, 1)}
	datagrams, err := net.ListenPacket("udp", ":8080")
	if err != nil {
		return err
	}
	var group errgroup.Group
	group.Go(func() error { return s.serveUDP(datagrams) })
	for _, address := range []string{":8081", ":8080"} {
		listener, err := net.Listen("tcp", address)
		if err != nil {
			return err
		}
		group.Go(func() error { return s.serveTCP(listener) })
	}
	return group.Wait()
}

func (s *server) serveUDP(conn net.PacketConn) error {
	for {
		op := make([]byte, 1)
		_, from, err := conn.ReadFrom(op)
		if err != nil {
			return err
		}
		if _, err := conn.WriteTo([]byte(s.identify(operation(op[0]), from)), from); err != nil {
			log.Print(err)
		}
	}
}

// identify returns the response to opName or opSource.
func (s *server) identify(op operation, client net.Addr) string {
	if op == opName {
		return s.name
	}
	address, _, _ := net.SplitHostPort(client.String())
	return s.name + " " + address
}

func (s *server) serveTCP(listener net.Listener) error {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer conn.Close()
			if err := s.handle(conn.(*net.TCPConn)); err != nil && !errors.Is(err, io.EOF) {
				log.Print(err)
			}
		}()
	}
}

func sendLimited(conn *net.TCPConn, size int64) error {
	if err := limitBuffers(conn); err != nil {
		return err
	}
	_, err := io.CopyN(conn, payload(), size)
	return err
}

func sendLean(conn *net.TCPConn, size int64) error {
	const leanBuffer = 16 << 10
	if err := conn.SetWriteBuffer(leanBuffer); err != nil {
		return err
	}
	_, err := io.CopyN(conn, payload(), size)
	return err
}

func (s *server) handle(conn *net.TCPConn) error {
	var r request
	err := binary.Read(conn, binary.BigEndian, &r)
	if err := errors.Join(err, r.Operation.setKeepAlive(conn)); err != nil {
		return err
	}
	switch r.Operation {
	case opSendLean:
		err = sendLean(conn, r.Size)
	case opName, opSource:
		_, err = io.WriteString(conn, s.identify(r.Operation, conn.RemoteAddr()))
	case opSlowName:
		time.Sleep(slowTime)
		_, err = io.WriteString(conn, s.name)
	case opChecksum:
		var sum string
		if sum, err = checksum(conn); err == nil {
			_, err = io.WriteString(conn, sum)
		}
	case opSend:
		err = sendLimited(conn, r.Size)
	case opEcho, opIdleEcho:
		if err = limitBuffers(conn); err == nil {
			// The wrappers prevent splice, which needs a pipe for each connection.
			_, err = io.CopyBuffer(struct{ io.Writer }{conn}, struct{ io.Reader }{conn}, make([]byte, r.Size))
		}
	case opReset:
		if _, err = conn.Read(make([]byte, 1)); err == nil {
			err = conn.SetLinger(0)
		}
	case opAwaitEnd:
		if _, err = conn.Write([]byte{0}); err == nil {
			_, ended := conn.Read(make([]byte, 1))
			s.wasReset <- errors.Is(ended, syscall.ECONNRESET)
		}
	case opWasReset:
		_, err = fmt.Fprint(conn, <-s.wasReset)
	case opVerify:
		if err = verifyStream(conn, conn); err != nil {
			fmt.Fprintln(conn, err)
		}
	case opStream:
		err = sendStream(conn, conn)
	case opTrickle, opBusy:
		collect(conn, r)
	case opStall:
		select {}
	default:
		err = fmt.Errorf("unknown operation %d", r.Operation)
	}
	return err
}
