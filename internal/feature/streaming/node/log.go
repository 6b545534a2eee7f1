// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"io"

	"google.golang.org/protobuf/types/known/timestamppb"

	streamingpb "github.com/tombolo-dev/tombolo/internal/feature/streaming/pb"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

var errLogUnreadable = errors.New("the host failed to read the log file; its own log has the cause")

// FollowLog writes a container's stdout and stderr to out, until the container has exited or ctx is canceled. req.Follow must be set.
func (d *Dialer) FollowLog(ctx context.Context, req host.LogRequest, out io.Writer) error {
	if d.opts.Lanes == nil {
		return d.opts.FallbackLog(ctx, req, out, out)
	}
	conn, err := d.open(ctx, &streamingpb.DialRequest{Log: &streamingpb.FollowedLog{
		Path:        req.Path,
		ContainerId: req.ContainerID,
		Timestamps:  req.Timestamps,
		TailLines:   req.TailLines,
		LimitBytes:  req.LimitBytes,
		Since:       timestamppb.New(req.Since),
	}})
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, conn.Flow.Close)()
	_, err = io.Copy(out, conn)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, tunnel.AbortError(networkpb.Reason_REASON_RESET)):
		return errLogUnreadable
	}
	return err
}
