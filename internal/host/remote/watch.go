// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/durationpb"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

func (c *client) WatchPods(ctx context.Context, req host.WatchRequest, changed func(host.PodsChanged) error) error {
	callCtx, cancel := context.WithCancel(ctx)
	defer cancel() // cancels the RPC if changed returns an error
	stream, err := c.host.WatchPods(callCtx, &hostpb.WatchPodsRequest{
		Labels: req.Labels, DigestPeriod: durationpb.New(req.DigestPeriod)})
	if err != nil {
		return grpcutil.ToNative(ctx, err)
	}
	for {
		message, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return fmt.Errorf("the host closed the watch: %w", errdefs.ErrUnavailable)
		}
		if err != nil {
			return grpcutil.ToNative(ctx, err)
		}
		if uids, digests := len(message.GetUids()), len(message.GetPodDigests()); digests != uids {
			return fmt.Errorf("the host reported %d digests for %d pods: %w", digests, uids, errdefs.ErrInternal)
		}
		pods := host.PodsChanged{
			UIDs:    convertStrings[types.UID](message.GetUids()),
			Digest:  message.GetDigest(),
			Digests: message.GetPodDigests(),
		}
		if err := changed(pods); err != nil {
			return err
		}
	}
}

func (s *service) WatchPods(r *hostpb.WatchPodsRequest, out grpc.ServerStreamingServer[hostpb.WatchPodsResponse]) error {
	req := host.WatchRequest{Labels: r.GetLabels(), DigestPeriod: r.GetDigestPeriod().AsDuration()}
	return grpcutil.ToStatus(s.host.WatchPods(out.Context(), req, func(pods host.PodsChanged) error {
		return out.Send(&hostpb.WatchPodsResponse{Uids: convertStrings[string](pods.UIDs), Digest: pods.Digest, PodDigests: pods.Digests})
	}))
}
