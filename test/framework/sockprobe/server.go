// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// A request starts a connection or a datagram. It is an operation, followed by an ID under which the server stores its observation.
const requestBytes = 9

// The operations of both protocols. Any other datagram is echoed.
const (
	opSource       byte = iota + 1 // respond with the client's address and port
	opFetch                        // respond with the stored observation
	opCount                        // read until the connection ends, and respond with the number of bytes and the end
	opPause                        // like opCount, after pauseTime
	opGreet                        // send two bytes, read until the connection ends, and store the number of bytes and the end
	opHalfClose                    // like opGreet, with a half-close after the two bytes
	opReset                        // send a word, and reset the connection
	opClose                        // close the connection
	opSendAndClose                 // send data, and close the connection without waiting for the client
	opDie                          // send two bytes, and drop all further packets
	opBacklog                      // respond with a port whose accept queue is full
	opBurstPart                    // count a datagram of a burst, and confirm the whole burst
	opSendBurst                    // respond with a burst
	opOtherPort                    // respond from another port
	opLateReply                    // respond after pauseTime
	opSendOften                    // send datagrams from another port until that fails, and store the error
	opTrafficClass                 // respond with the datagram's traffic class
)

// pauseTime exceeds the time after which a relay gives up a peer with keepalive, or an unanswered UDP flow.
const pauseTime = 40 * time.Second

type server struct {
	mu           sync.Mutex
	observations map[string]chan string
}

func (s *server) observation(request []byte) chan string {
	s.mu.Lock()
	defer s.mu.Unlock()
	id := string(request[1:requestBytes])
	if s.observations[id] == nil {
		s.observations[id] = make(chan string, 1)
	}
	return s.observations[id]
}

func serve() error {
	s := &server{observations: map[string]chan string{}}
	datagrams, err := net.ListenUDP("udp", &net.UDPAddr{Port: 8080})
	if err != nil {
		return err
	}
	go func() { log.Fatal(s.serveUDP(datagrams)) }()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{Port: 8080})
	if err != nil {
		return err
	}
	for {
		conn, err := listener.AcceptTCP()
		if err != nil {
			return err
		}
		go func() {
			defer conn.Close()
			logFailure(s.serveTCP(conn))
		}()
	}
}

func logFailure(err error) {
	if err != nil {
		log.Print(err)
	}
}

func (s *server) serveTCP(conn *net.TCPConn) error {
	request := make([]byte, requestBytes)
	err := errors.Join(conn.SetKeepAlive(false), setOption(conn, unix.SOL_SOCKET, unix.SO_OOBINLINE, 1))
	if err != nil {
		return err
	}
	if _, err := io.ReadFull(conn, request); err != nil {
		return err
	}
	switch request[0] {
	case opSource:
		_, err = fmt.Fprint(conn, conn.RemoteAddr())
	case opFetch:
		_, err = io.WriteString(conn, <-s.observation(request))
	case opPause:
		time.Sleep(pauseTime)
		fallthrough
	case opCount:
		_, err = io.WriteString(conn, drain(conn))
	case opGreet, opHalfClose:
		_, err = io.WriteString(conn, "hi")
		if request[0] == opHalfClose {
			err = errors.Join(err, conn.CloseWrite())
		}
		s.observation(request) <- drain(conn)
	case opReset:
		_, err = io.WriteString(conn, "bye")
		err = errors.Join(err, conn.SetLinger(0))
	case opSendAndClose:
		_, err = conn.Write(make([]byte, 256<<10))
		err = errors.Join(err, setOption(conn, unix.IPPROTO_TCP, unix.TCP_LINGER2, 1)) // the default is a minute
	case opDie:
		err = die(conn)
	case opBacklog:
		err = offerFullBacklog(conn)
	}
	return err
}

func drain(conn net.Conn) string {
	n, err := io.Copy(io.Discard, conn)
	return fmt.Sprintf("%d bytes, %s", n, describe(err))
}

// die waits until its greeting is acknowledged, because a dead machine retransmits nothing.
func die(conn *net.TCPConn) error {
	if _, err := io.WriteString(conn, "hi"); err != nil {
		return err
	}
	if _, err := conn.Read(make([]byte, 1)); err != nil {
		return err
	}
	dropAll := &unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET}}
	err := control(conn, func(fd int) error {
		return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, dropAll)
	})
	if err == nil {
		time.Sleep(time.Hour)
	}
	return err
}

func offerFullBacklog(conn *net.TCPConn) error {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: conn.LocalAddr().(*net.TCPAddr).IP})
	if err != nil {
		return err
	}
	defer listener.Close()
	if err := control(listener, func(fd int) error { return unix.Listen(fd, 0) }); err != nil {
		return err
	}
	queued, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		return err
	}
	defer queued.Close()
	_, err = fmt.Fprintln(conn, listener.Addr())
	drain(conn)
	return err
}

func (s *server) serveUDP(conn *net.UDPConn) error {
	err := errors.Join(enlargeBuffer(conn), setOption(conn, unix.SOL_IP, unix.IP_RECVTOS, 1), setOption(conn, unix.SOL_IPV6, unix.IPV6_RECVTCLASS, 1))
	if err != nil {
		return err
	}
	buffer, ancillary, bursts := make([]byte, 64<<10), make([]byte, 64), map[string]int{}
	for {
		buffer[0] = 0
		n, _, _, client, err := conn.ReadMsgUDPAddrPort(buffer, ancillary)
		if err != nil {
			return err
		}
		request := bytes.Clone(buffer[:n])
		reply := func(data []byte) {
			_, err := conn.WriteToUDPAddrPort(data, client)
			logFailure(err)
		}
		switch buffer[0] {
		case opSource:
			reply([]byte(net.UDPAddrFromAddrPort(client).String()))
		case opBurstPart:
			id := string(request[:requestBytes])
			if indexOf(request) == bursts[id] {
				bursts[id]++
			}
			if bursts[id] == burstCount {
				reply([]byte(wholeBurst))
			}
		case opSendBurst:
			for _, datagram := range newBurst() {
				reply(datagram)
			}
		case opOtherPort, opSendOften:
			go func() { s.observation(request) <- describe(sendFromOtherPort(client, request[0] == opSendOften)) }()
		case opLateReply:
			time.AfterFunc(pauseTime, func() { reply([]byte("received")) })
		case opTrafficClass:
			reply(fmt.Append(nil, ancillary[unix.CmsgLen(0)]))
		default:
			reply(request)
		}
	}
}

func sendFromOtherPort(client netip.AddrPort, repeat bool) error {
	conn, err := dial("udp", client)
	if err != nil {
		return err
	}
	defer conn.Close()
	for {
		if _, err := io.WriteString(conn, "received"); err != nil || !repeat {
			return err
		}
		time.Sleep(100 * time.Millisecond)
	}
}
