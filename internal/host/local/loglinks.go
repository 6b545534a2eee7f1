// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"time"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/host/local/podlogs"
)

// linkTimeout bounds how long the symlink to a container's log may delay the response to its start.
const linkTimeout = 2 * time.Second

// LinkLogs wraps a CRI connection so that StartContainer creates the symlink for log collectors before it returns. A short-lived
// container could otherwise be gone before the next periodic check of StartDiskMaintenance.
func (h *Host) LinkLogs(conn grpc.ClientConnInterface) grpc.ClientConnInterface {
	if h.linksDir() == "" {
		return conn
	}
	return linkingConn{ClientConnInterface: conn, host: h}
}

type linkingConn struct {
	grpc.ClientConnInterface
	host *Host
}

// Invoke implements grpc.ClientConnInterface.
func (c linkingConn) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	err := c.ClientConnInterface.Invoke(ctx, method, args, reply, opts...)
	if start, ok := args.(*runtimeapi.StartContainerRequest); ok && err == nil {
		c.host.linkLog(ctx, start.GetContainerId())
	}
	return err
}

// linkLog only logs a failure, because the container runs and the periodic check retries.
func (h *Host) linkLog(ctx context.Context, id string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), linkTimeout)
	defer cancel()
	status, err := h.opts.Runtime.ContainerStatus(ctx, id)
	if err == nil {
		err = podlogs.Link(status, h.opts.PodLogsDir, h.linksDir())
	}
	if err != nil && !errdefs.IsNotFound(err) {
		h.opts.Logger.Warn("Failed to symlink a container log", "container", id, "error", err)
	}
}
