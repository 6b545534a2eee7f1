// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"

	failoverpb "github.com/tombolo-dev/tombolo/internal/feature/failover/pb"
	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
)

// dialTimeout is short, because a load balancer may still send some connections to a lost machine.
const dialTimeout = 5 * time.Second

// Service is FailoverService.
type Service struct {
	failoverpb.UnimplementedFailoverServiceServer
	// Lanes is nil if the node starts the host process, as over ssh://.
	Lanes *lanes.Hub
	// RootDirAwaited reports whether another host process waits for the root directory.
	RootDirAwaited func() bool
}

// Register adds FailoverService to a server.
func (s *Service) Register(server grpc.ServiceRegistrar) {
	failoverpb.RegisterFailoverServiceServer(server, s)
}

// FindSuccessor implements FailoverService.
func (s *Service) FindSuccessor(ctx context.Context, request *failoverpb.FindSuccessorRequest) (*failoverpb.FindSuccessorResponse, error) {
	id, key := request.GetId(), request.GetKey()
	if len(id) != len(lanes.Secret{}) || len(key) != len(lanes.Secret{}) {
		return nil, fmt.Errorf("the ID and the key must have 16 bytes each: %w", errdefs.ErrInvalidArgument)
	}
	found := s.hasSuccessor(ctx, lanes.Credentials{ID: lanes.Secret(id), Key: lanes.Secret(key)})
	return &failoverpb.FindSuccessorResponse{Found: found}, nil
}

func (s *Service) hasSuccessor(ctx context.Context, caller lanes.Credentials) bool {
	if s.Lanes == nil {
		return s.RootDirAwaited()
	}
	if !s.Lanes.Dials() {
		return false // a successor connects by itself, and fencing then rejects the caller
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	lane, err := s.Lanes.Dial(ctx, caller)
	if err == nil {
		_ = lane.Close()
	}
	// Only a process that has authenticated as this host's node can give that response.
	return errors.Is(err, lanes.ErrUnknownTunnel)
}
