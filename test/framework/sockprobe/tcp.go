// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"time"

	"golang.org/x/sys/unix"
)

var keepAlive = net.KeepAliveConfig{Enable: true, Idle: 2 * time.Second, Interval: 2 * time.Second, Count: 5}

func dial(network string, to netip.AddrPort) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: timeout, KeepAlive: -1}).Dial(network, to.String())
	if err != nil {
		return nil, err
	}
	return conn, conn.SetDeadline(time.Now().Add(timeout))
}

func newRequest(op byte) []byte { return append([]byte{op}, rand.Text()[:requestBytes-1]...) }

// call sends a request on a new connection, and passes the connection to use.
func call(to netip.AddrPort, request []byte, use func(*net.TCPConn) (string, error)) (string, error) {
	conn, err := dial("tcp", to)
	if err != nil {
		return "connect:", err
	}
	defer conn.Close()
	if _, err := conn.Write(request); err != nil {
		return "", err
	}
	return use(conn.(*net.TCPConn))
}

func readAll(conn *net.TCPConn) (string, error) {
	data, err := io.ReadAll(conn)
	return string(data), err
}

// fetch returns what the server has observed for an earlier request.
func fetch(to netip.AddrPort, request []byte) (string, error) {
	return call(to, append([]byte{opFetch}, request[1:]...), readAll)
}

// serverView reads some bytes of the server's greeting, calls use, closes the connection, and returns what the server has observed.
func serverView(to netip.AddrPort, op byte, greeting int, use func(*net.TCPConn) error) (string, error) {
	request := newRequest(op)
	text, err := call(to, request, func(conn *net.TCPConn) (string, error) {
		if _, err := io.ReadFull(conn, make([]byte, greeting)); err != nil {
			return "", err
		}
		return "", use(conn)
	})
	if err != nil {
		return text, err
	}
	return fetch(to, request)
}

func tcpConnect(to netip.AddrPort) (string, error) {
	return call(to, newRequest(opClose), func(*net.TCPConn) (string, error) { return "connected", nil })
}

// upload sends data, half-closes the connection, and returns the response.
func upload(conn *net.TCPConn, size int) (string, error) {
	if _, err := conn.Write(make([]byte, size)); err != nil {
		return "", err
	}
	if err := conn.CloseWrite(); err != nil {
		return "", err
	}
	return readAll(conn)
}

func halfClose(to netip.AddrPort) (string, error) {
	return call(to, newRequest(opCount), func(conn *net.TCPConn) (string, error) { return upload(conn, 1<<20) })
}

func serverHalfClose(to netip.AddrPort) (string, error) {
	return serverView(to, opHalfClose, 0, func(conn *net.TCPConn) error {
		if _, err := readAll(conn); err != nil {
			return err
		}
		time.Sleep(3 * time.Second)
		_, err := conn.Write(make([]byte, 1<<20))
		return err
	})
}

func serverReset(to netip.AddrPort) (string, error) { return call(to, newRequest(opReset), readAll) }

// ending closes a connection right after a large write.
func ending(prepare func(*net.TCPConn) error) probe {
	return func(to netip.AddrPort) (string, error) {
		return serverView(to, opGreet, 2, func(conn *net.TCPConn) error {
			_, err := conn.Write(make([]byte, 2<<20))
			return errors.Join(err, prepare(conn))
		})
	}
}

func lingerZero(to netip.AddrPort) (string, error) {
	return serverView(to, opGreet, 2, func(conn *net.TCPConn) error {
		_, err := io.WriteString(conn, "last words")
		return errors.Join(err, conn.SetLinger(0))
	})
}

func unreadClose(to netip.AddrPort) (string, error) {
	return serverView(to, opGreet, 1, func(*net.TCPConn) error { return nil })
}

// writeToClosedPeer counts the writes that succeed although the server's process has closed its socket. A log shipper loses their data.
func writeToClosedPeer(to netip.AddrPort) (string, error) {
	return call(to, newRequest(opClose), func(conn *net.TCPConn) (string, error) {
		drain(conn)
		for writes := 0; ; writes++ {
			if _, err := conn.Write([]byte{0}); err != nil {
				return fmt.Sprintf("%d lost,", writes), err
			}
			time.Sleep(5 * time.Second)
		}
	})
}

func fullBacklog(to netip.AddrPort) (string, error) {
	return call(to, newRequest(opBacklog), func(conn *net.TCPConn) (string, error) {
		var address string
		if _, err := fmt.Fscanln(conn, &address); err != nil {
			return "", err
		}
		return tcpConnect(netip.MustParseAddrPort(address))
	})
}

func urgentData(to netip.AddrPort) (string, error) {
	return call(to, newRequest(opCount), func(conn *net.TCPConn) (string, error) {
		if err := control(conn, func(fd int) error { return unix.Send(fd, []byte{0}, unix.MSG_OOB) }); err != nil {
			return "", err
		}
		return upload(conn, 9)
	})
}

// slowReader is first idle, so that it sends keepalive probes, and then fills all buffers.
func slowReader(to netip.AddrPort) (string, error) {
	return call(to, newRequest(opPause), func(conn *net.TCPConn) (string, error) {
		if err := errors.Join(conn.SetKeepAliveConfig(keepAlive), conn.SetDeadline(time.Now().Add(3*pauseTime))); err != nil {
			return "", err
		}
		time.Sleep(3 * keepAlive.Idle)
		return upload(conn, 16<<20)
	})
}

// lateReader reads a response long after its server has closed the connection.
func lateReader(to netip.AddrPort) (string, error) {
	return call(to, newRequest(opSendAndClose), func(conn *net.TCPConn) (string, error) {
		if err := errors.Join(conn.SetKeepAliveConfig(keepAlive), conn.SetDeadline(time.Now().Add(3*timeout))); err != nil {
			return "", err
		}
		time.Sleep(timeout)
		return drain(conn), nil
	})
}

// withDeadPeer calls use with a connection whose server no longer receives packets.
func withDeadPeer(to netip.AddrPort, limit time.Duration, use func(*net.TCPConn) error) (string, error) {
	return call(to, newRequest(opDie), func(conn *net.TCPConn) (string, error) {
		if _, err := io.CopyN(conn, struct{ io.Reader }{conn}, 2); err != nil {
			return "", err
		}
		if err := errors.Join(conn.SetKeepAliveConfig(keepAlive), conn.SetDeadline(time.Now().Add(limit))); err != nil {
			return "", err
		}
		return "", use(conn)
	})
}

func idleWithDeadPeer(to netip.AddrPort) (string, error) {
	return withDeadPeer(to, time.Minute, func(conn *net.TCPConn) error {
		_, err := readAll(conn)
		return err
	})
}

// busyWithDeadPeer publishes twice a second, so it sends no keepalive probe.
func busyWithDeadPeer(userTimeout, limit time.Duration) probe {
	return func(to netip.AddrPort) (string, error) {
		return withDeadPeer(to, limit, func(conn *net.TCPConn) error {
			err := setOption(conn, unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(userTimeout.Milliseconds()))
			for err == nil {
				time.Sleep(500 * time.Millisecond)
				_, err = io.WriteString(conn, "measurement")
			}
			return err
		})
	}
}
