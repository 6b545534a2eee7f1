// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"time"

	"google.golang.org/grpc"

	imagecredspb "github.com/tombolo-dev/tombolo/internal/feature/imagecreds/pb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

const matchTimeout = 30 * time.Second

// Client is the engine's end of ImageCredentialService.
type Client struct {
	service imagecredspb.ImageCredentialServiceClient
}

// NewClient returns a Client that uses the connection to the host's services.
func NewClient(conn grpc.ClientConnInterface) *Client {
	return &Client{service: imagecredspb.NewImageCredentialServiceClient(conn)}
}

// MatchImage reports whether the host has a credential provider for the image.
func (c *Client) MatchImage(ctx context.Context, image string) (bool, error) {
	call, cancel := context.WithTimeout(ctx, matchTimeout)
	defer cancel()
	response, err := c.service.MatchImage(call, &imagecredspb.MatchImageRequest{Image: image})
	return response.GetMatched(), grpcutil.ToNative(ctx, err)
}
