// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package flow

import (
	"context"
	"net"
	"strconv"
)

// The first byte of a TCP connection selects what the server does.
const (
	modeEcho byte = iota
	modeSource
	modeSink // read until EOF, and then close
)

const blockSize = 128 << 10

// Serve serves TCP and UDP on a port until the context is done.
func Serve(ctx context.Context, port int) error {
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
