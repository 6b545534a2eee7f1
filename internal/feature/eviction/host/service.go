// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"

	"google.golang.org/grpc"

	evictionpb "github.com/tombolo-dev/tombolo/internal/feature/eviction/pb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

// Service serves ImageReclaimService.
type Service struct {
	evictionpb.UnimplementedImageReclaimServiceServer
	// Reclaim removes the unused images that the host's owner allows it to.
	Reclaim func(ctx context.Context) error
}

// Register adds the service to a gRPC server.
func (s *Service) Register(server grpc.ServiceRegistrar) {
	evictionpb.RegisterImageReclaimServiceServer(server, s)
}

// ReclaimImages implements ImageReclaimServiceServer.
func (s *Service) ReclaimImages(ctx context.Context, _ *evictionpb.ReclaimImagesRequest) (*evictionpb.ReclaimImagesResponse, error) {
	return &evictionpb.ReclaimImagesResponse{}, grpcutil.ToStatus(s.Reclaim(ctx))
}
