// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestRelayPairsConnectionsAndReplacesAStaleSocket(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	socket := filepath.Join(t.TempDir(), "s")
	must(t, os.WriteFile(socket, nil, 0o600))
	clients, err := listen(ctx, "unix://"+socket)
	must(t, err)
	servers, err := listen(ctx, "tcp://127.0.0.1:0")
	must(t, err)
	done := make(chan error)
	go func() { done <- relay(ctx, clients, servers) }()

	for _, message := range []string{"first", "second"} {
		server, err := net.Dial("tcp", servers.Addr().String())
		must(t, err)
		client, err := net.Dial("unix", socket)
		must(t, err)
		_, err = io.WriteString(client, message)
		must(t, err)
		must(t, client.Close())
		if got, err := io.ReadAll(server); err != nil || string(got) != message {
			t.Errorf("read %q, %v; want %q", got, err, message)
		}
		must(t, server.Close())
	}
	cancel()
	must(t, <-done)
}
