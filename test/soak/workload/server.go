// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/tombolo-dev/tombolo/test/soak/journal"
)

const (
	httpPort     = 8080
	echoPort     = 9000
	databasePort = 2379
	// noKeepAlive lets a connection to the echo outlast successive faults.
	noKeepAlive = -1
)

func startServers() {
	web := &http.Server{
		Addr:              fmt.Sprint(":", httpPort),
		Handler:           http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, os.Getenv("POD_NAME")) }),
		ReadHeaderTimeout: time.Minute,
	}
	go func() { must(web.ListenAndServe()) }()
	listener, err := (&net.ListenConfig{KeepAlive: noKeepAlive}).Listen(context.Background(), "tcp", fmt.Sprint(":", echoPort))
	must(err)
	go func() {
		for {
			conn, err := listener.Accept()
			must(err)
			go echo(conn)
		}
	}()
}

func echo(conn net.Conn) {
	defer conn.Close()
	buffer := make([]byte, chunkSize)
	for {
		n, err := conn.Read(buffer)
		if err != nil {
			return
		}
		if _, err := os.Stat(filepath.Join(string(journalDir), journal.CorruptFile)); err == nil {
			buffer[0]++
		}
		if _, err := conn.Write(buffer[:n]); err != nil {
			return
		}
	}
}
