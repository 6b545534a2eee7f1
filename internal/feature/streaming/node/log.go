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

// noContainer is the ID of no container. A host of 0.11 follows every log in the tunnel, and stops at the end of the file only if the
// container has exited or does not exist.
const noContainer = "none"

// ReadLog writes a container's stdout and stderr to out. With req.Follow, it returns when the container has exited or ctx is canceled.
func (d *Dialer) ReadLog(ctx context.Context, req host.LogRequest, out io.Writer) error {
	if !req.Follow || !d.resumes() {
		if release, ok := d.ReserveCall(); ok {
			defer release()
			return d.opts.Calls.ReadLog(ctx, req, out, out)
		}
	}
	return d.readLogInTunnel(ctx, req, out)
}

func (d *Dialer) readLogInTunnel(ctx context.Context, req host.LogRequest, out io.Writer) error {
	log := &streamingpb.FollowedLog{
		Path:        req.Path,
		ContainerId: req.ContainerID,
		Timestamps:  req.Timestamps,
		TailLines:   req.TailLines,
		LimitBytes:  req.LimitBytes,
		Since:       timestamppb.New(req.Since),
		Snapshot:    !req.Follow,
	}
	if !req.Follow {
		log.ContainerId = noContainer
	}
	conn, err := d.open(ctx, logStream, &streamingpb.DialRequest{Log: log})
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, conn.Flow.Close)()
	_, err = io.CopyBuffer(out, conn, make([]byte, networkpb.ChunkBytes))
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, tunnel.AbortError(networkpb.Reason_REASON_RESET)):
		return errLogUnreadable
	}
	return err
}
