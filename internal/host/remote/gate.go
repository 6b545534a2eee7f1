// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"net"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/test/bufconn"

	"github.com/tombolo-dev/tombolo/internal/host/remote/internal/fencing"
)

const (
	// offlineHeader is the gRPC metadata key that marks a node with offline operation.
	offlineHeader = "tombolo-offline"
	localBuffer   = 64 << 10
)

// Caller identifies the node process behind a call. Node is empty for a caller without an identity, such as a read-only tool.
type Caller struct {
	// Node is the name under which the node owns the host.
	Node string
	// Process is the random ID of the node's process.
	Process string
	// Offline is ConnOptions.Offline.
	Offline bool
}

// CallerOf returns the caller of a call to a Server.
func CallerOf(ctx context.Context) Caller {
	node, process := fencing.Caller(ctx)
	return Caller{Node: node, Process: process, Offline: len(metadata.ValueFromIncomingContext(ctx, offlineHeader)) > 0}
}

// Gate decides on the calls of the node process that fencing has admitted. Its errors have errdefs classes.
type Gate interface {
	Admit(ctx context.Context, caller Caller, method string) error
}

// announceOffline adds offlineHeader to each call.
func announceOffline() []grpc.DialOption {
	return beforeCall(func(ctx context.Context, _ *grpc.ClientConn, _ string) (context.Context, error) {
		return metadata.AppendToOutgoingContext(ctx, offlineHeader, "true"), nil
	})
}

// Local returns an in-memory connection to the server's services, for an engine in this process. The host policy applies to its
// calls, and they join those of the node. Fencing and the Gate do not apply. The caller must call closeConn.
func (s *Server) Local() (conn *grpc.ClientConn, closeConn func(), err error) {
	listener := bufconn.Listen(localBuffer)
	conn, err = NewConn(ConnOptions{
		Name:  "this host",
		Local: true,
		Dial:  func(ctx context.Context) (net.Conn, error) { return listener.DialContext(ctx) },
	})
	if err != nil {
		return nil, nil, err
	}
	server := s.newGRPC(insecure.NewCredentials())
	s.engines.Add(1)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) }) // an in-memory listener fails only when it is closed
	return conn, func() {
		conn.Close()
		server.Stop()
		serving.Wait()
		s.engines.Add(-1)
	}, nil
}

// inControl reports whether the caller of an admitted call may still act: neither another node process nor an engine in this process
// has taken over since.
func (s *Server) inControl(ctx context.Context) bool {
	node, process := fencing.Caller(ctx)
	return node == "" || s.engines.Load() == 0 && s.calls.fence.IsActive(node, process)
}
