// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"

	"google.golang.org/grpc"

	imagereclaimpb "github.com/tombolo-dev/tombolo/internal/feature/imagereclaim/pb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

// ReclaimImages makes the host remove unused images, and waits for it. awaited includes spared images and partial downloads.
func ReclaimImages(ctx context.Context, conn grpc.ClientConnInterface, awaited bool) error {
	_, err := imagereclaimpb.NewImageReclaimServiceClient(conn).ReclaimImages(ctx, &imagereclaimpb.ReclaimImagesRequest{KeepAwaited: !awaited})
	return grpcutil.ToNative(ctx, err)
}
