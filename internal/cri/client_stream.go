// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// ErrCommandTimedOut means that the runtime reported killing the command because its timeout expired.
var ErrCommandTimedOut = errors.New("command timed out")

// ExecSync runs a command in a container and returns its output and exit code. The runtime kills the command after timeout,
// rounded up to whole seconds; the error is then ErrCommandTimedOut, for which OutcomeUnknown is false. With a zero timeout
// only ctx bounds the call.
func (c *Client) ExecSync(
	ctx context.Context, id string, cmd []string, timeout time.Duration,
) (*runtimeapi.ExecSyncResponse, error) {
	timeout = max(timeout, 0)
	deadline := noDeadline
	if timeout > 0 {
		deadline = timeout + DefaultTimeout
	}
	req := &runtimeapi.ExecSyncRequest{ContainerId: id, Cmd: cmd, Timeout: wholeSeconds(timeout)}
	resp, err := Call(ctx, c, "exec_sync", deadline, c.runtime.ExecSync, req)
	if errdefs.IsDeadlineExceeded(err) && ctx.Err() == nil && isExecTimeout(err, req.GetTimeout()) {
		return nil, fmt.Errorf("%w after %ds", ErrCommandTimedOut, req.GetTimeout())
	}
	return resp, err
}

// ObserveExecSync notifies the Observer of a successful ExecSync that another process made on this client's behalf.
func (c *Client) ObserveExecSync(took time.Duration) {
	if c.observe != nil {
		c.observe.Observe("exec_sync", took, nil)
	}
}

// isExecTimeout reports whether err is containerd's response to a command timeout. An RPC timeout has the same error class,
// so only the message distinguishes the two.
func isExecTimeout(err error, timeout int64) bool {
	return timeout > 0 && strings.Contains(err.Error(), fmt.Sprintf("timeout %s exceeded", time.Duration(timeout)*time.Second))
}

// Exec prepares a streaming exec and returns its URL on the runtime's streaming server. The URL is single-use and expires
// after a minute.
func (c *Client) Exec(ctx context.Context, req *runtimeapi.ExecRequest) (string, error) {
	resp, err := Call(ctx, c, "exec", DefaultTimeout, c.runtime.Exec, req)
	return resp.GetUrl(), err
}

// Attach prepares a streaming attach and returns its URL, as Exec does.
func (c *Client) Attach(ctx context.Context, req *runtimeapi.AttachRequest) (string, error) {
	resp, err := Call(ctx, c, "attach", DefaultTimeout, c.runtime.Attach, req)
	return resp.GetUrl(), err
}

// PortForward prepares a port-forward into a sandbox and returns its URL, as Exec does.
func (c *Client) PortForward(ctx context.Context, req *runtimeapi.PortForwardRequest) (string, error) {
	resp, err := Call(ctx, c, "port_forward", DefaultTimeout, c.runtime.PortForward, req)
	return resp.GetUrl(), err
}
