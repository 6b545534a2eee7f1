// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"

	"google.golang.org/grpc"

	imagecredspb "github.com/tombolo-dev/tombolo/internal/feature/imagecreds/pb"
)

// Register adds ImageCredentialService to a server.
func (p *Providers) Register(server grpc.ServiceRegistrar) {
	imagecredspb.RegisterImageCredentialServiceServer(server, p)
}

// MatchImage implements ImageCredentialServiceServer.
func (p *Providers) MatchImage(_ context.Context, request *imagecredspb.MatchImageRequest) (*imagecredspb.MatchImageResponse, error) {
	_, plugins := p.matching(request.GetImage())
	return &imagecredspb.MatchImageResponse{Matched: len(plugins) > 0}, nil
}
