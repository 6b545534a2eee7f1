// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// trickleBytes is what a slow server reads per second.
	trickleBytes = 40_000
	// busyTime exceeds the time after which a relay gives up a silent client whose server uses keepalive.
	busyTime = 30 * time.Second
)

// submit sends size bytes and a FIN, and returns as soon as TCP has acknowledged them.
func submit(address string, op operation, size int64) error {
	conn, err := open(address, dialTimeout, request{Operation: op, Size: size})
	if err != nil {
		return err
	}
	defer conn.Close()
	raw, err := conn.SyscallConn()
	if err != nil {
		return err
	}
	if _, err := io.CopyN(conn, payload(), size); err != nil {
		return err
	}
	err = conn.CloseWrite()
	for unacknowledged := 1; err == nil && unacknowledged > 0; time.Sleep(steadyPeriod) {
		controlErr := raw.Control(func(fd uintptr) { unacknowledged, err = unix.IoctlGetInt(int(fd), unix.SIOCOUTQ) })
		err = errors.Join(controlErr, err)
	}
	return err
}

// collect reads the data of submit, and prints how much arrived and how it ended.
func collect(conn *net.TCPConn, r request) {
	var total int64
	var err error
	if r.Operation == opBusy {
		time.Sleep(busyTime)
	}
	for err == nil {
		var n int64
		n, err = io.CopyN(io.Discard, conn, trickleBytes)
		total += n
		if r.Operation == opTrickle {
			time.Sleep(time.Second)
		}
	}
	fmt.Printf("upload of %d bytes: %d bytes, %v\n", r.Size, total, err)
}
