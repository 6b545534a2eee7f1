// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostd

import (
	"context"
	"fmt"
	"net"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host/policy"
	"github.com/tombolo-dev/tombolo/internal/host/remote"
)

const inProcessBuffer = 64 << 10

// Extensions serves the optional gRPC services in memory, for a node in this process on a machine without a policy. Call it at most
// once. Close closes the connection.
func (s *Stack) Extensions() (grpc.ClientConnInterface, error) {
	listener := bufconn.Listen(inProcessBuffer)
	conn, err := grpc.NewClient("passthrough:///in-process", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return listener.DialContext(ctx) }))
	if err != nil {
		return nil, fmt.Errorf("creating an in-process connection: %w", err)
	}
	server := grpc.NewServer(grpc.MaxRecvMsgSize(cri.MaxMessageBytes), grpc.WaitForHandlers(true))
	s.services(nil).Register(server)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) }) // an in-memory listener fails only when it is closed
	s.closeExtensions = func() {
		conn.Close()
		server.Stop()
		serving.Wait()
	}
	return conn, nil
}

// ServeInProcess replaces Extensions on a machine with a policy. It serves all services in memory, because the server enforces the policy.
func (s *Stack) ServeInProcess(rules *policy.Policy) (grpc.ClientConnInterface, error) {
	listener := bufconn.Listen(inProcessBuffer)
	conn, err := remote.NewConn(remote.ConnOptions{Name: "this host", Local: true, Dial: listener.DialContext})
	if err != nil {
		return nil, fmt.Errorf("creating an in-process connection: %w", err)
	}
	server := s.NewServer(ServerOptions{Policy: rules})
	ctx, cancel := context.WithCancel(context.Background())
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(ctx, listener) }) // an in-memory listener fails only when it is closed
	s.closeExtensions = func() {
		conn.Close()
		cancel()
		serving.Wait()
	}
	return conn, nil
}
