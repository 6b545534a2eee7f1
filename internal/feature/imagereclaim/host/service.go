// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"

	"google.golang.org/grpc"

	imagereclaimpb "github.com/tombolo-dev/tombolo/internal/feature/imagereclaim/pb"
	"github.com/tombolo-dev/tombolo/internal/host/policy"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

// Images removes unused images. If all is set, it ignores the host's thresholds. local.Host implements it.
type Images interface {
	ReclaimImages(ctx context.Context, all bool) error
	// ReclaimAwaitedImages also removes spared images and partial downloads.
	ReclaimAwaitedImages(ctx context.Context, all bool) error
}

// Service serves ImageReclaimService.
type Service struct {
	imagereclaimpb.UnimplementedImageReclaimServiceServer
	images Images
	all    bool
}

// NewService returns the service. If the host has a policy, a node cannot make it remove images that its own thresholds would keep.
func NewService(images Images, p *policy.Policy) *Service {
	return &Service{images: images, all: p == nil}
}

// Register adds the service to a gRPC server.
func (s *Service) Register(server grpc.ServiceRegistrar) {
	imagereclaimpb.RegisterImageReclaimServiceServer(server, s)
}

// ReclaimImages implements ImageReclaimServiceServer.
func (s *Service) ReclaimImages(
	ctx context.Context, req *imagereclaimpb.ReclaimImagesRequest,
) (*imagereclaimpb.ReclaimImagesResponse, error) {
	reclaim := s.images.ReclaimAwaitedImages
	if req.GetKeepAwaited() {
		reclaim = s.images.ReclaimImages
	}
	return &imagereclaimpb.ReclaimImagesResponse{}, grpcutil.ToStatus(reclaim(ctx, s.all))
}
