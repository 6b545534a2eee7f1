// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"strings"
	"sync"
)

// listen listens on tcp://ADDRESS, unix://PATH or PATH. It replaces a socket that an earlier process left behind.
func listen(ctx context.Context, endpoint string) (net.Listener, error) {
	var config net.ListenConfig
	if address, ok := strings.CutPrefix(endpoint, "tcp://"); ok {
		return config.Listen(ctx, "tcp", address)
	}
	path := strings.TrimPrefix(endpoint, "unix://")
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return config.Listen(ctx, "unix", path)
}

// relay pairs each connection of clients with the next connection of servers, until ctx is cancelled. It closes both listeners.
// The servers dial too, because the suite can reach a pod only by port-forward.
func relay(ctx context.Context, clients, servers net.Listener) error {
	var copies sync.WaitGroup
	defer copies.Wait()
	relaying, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(relaying, func() { clients.Close(); servers.Close() })
	for {
		client, server, err := acceptPair(clients, servers)
		if errors.Is(err, net.ErrClosed) {
			return nil
		}
		if err != nil {
			return err
		}
		paired, unpair := context.WithCancel(relaying)
		context.AfterFunc(paired, func() { client.Close(); server.Close() })
		copies.Go(func() { defer unpair(); _, _ = io.Copy(client, server) })
		copies.Go(func() { defer unpair(); _, _ = io.Copy(server, client) })
	}
}

func acceptPair(clients, servers net.Listener) (client, server net.Conn, err error) {
	if client, err = clients.Accept(); err != nil {
		return nil, nil, err
	}
	if server, err = servers.Accept(); err != nil {
		client.Close()
		return nil, nil, err
	}
	return client, server, nil
}
