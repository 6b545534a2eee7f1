// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"

	"google.golang.org/grpc"
	"k8s.io/apimachinery/pkg/types"

	nfspb "github.com/tombolo-dev/tombolo/internal/feature/nfs/pb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
	"github.com/tombolo-dev/tombolo/lifecycle/volume"
)

// Client is the engine's end of NFSService.
type Client struct {
	service nfspb.NFSServiceClient
}

// NewClient returns a client for the host at the other end of conn.
func NewClient(conn grpc.ClientConnInterface) *Client {
	return &Client{service: nfspb.NewNFSServiceClient(conn)}
}

// Mount implements volume.NFSMounter.
func (c *Client) Mount(ctx context.Context, uid types.UID, share volume.NFSShare) (string, error) {
	response, err := c.service.Mount(ctx, &nfspb.MountRequest{
		Uid:     string(uid),
		Name:    share.Name,
		Server:  share.Server,
		Path:    share.Path,
		Options: share.Options,
	})
	return response.GetPath(), grpcutil.ToNative(ctx, err)
}
