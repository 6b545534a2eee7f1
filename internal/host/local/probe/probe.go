// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package probe

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// maxOutput limits the retained response body, as in the kubelet.
const maxOutput = 10 << 10

// maxResponsePart limits a response's headers, and the message of a gRPC probe. The libraries' defaults are several megabytes, and parsed
// headers take ten times their size.
const maxResponsePart = 128 << 10

// Run runs one probe attempt. Exceeding req.Timeout is a probe failure, whereas a done ctx is an error and yields no result.
func Run(ctx context.Context, req host.ProbeRequest) (*host.ProbeResult, error) {
	if err := check(req); err != nil {
		return nil, err
	}
	var result *host.ProbeResult
	var err error
	probeCtx, end := withoutDeadline(ctx)
	defer end()
	switch {
	case req.HTTPGet != nil:
		result, err = tryHTTP(probeCtx, req.HTTPGet, req.Timeout)
	case req.TCP != nil:
		result = tryTCP(probeCtx, req.TCP, req.Timeout)
	default:
		result = tryGRPC(probeCtx, req.GRPC, req.Timeout)
	}
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		return nil, err
	}
	result.Output = clean(result.Output)
	return result, nil
}

// withoutDeadline returns a context that is canceled after ctx is done but has no deadline. A dialer would apply the deadline to
// the socket, where it could expire just before ctx and be mistaken for a probe failure.
func withoutDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	probeCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, cancel)
	return probeCtx, func() {
		stop()
		cancel()
	}
}

func check(req host.ProbeRequest) error {
	var results []error // of checking each action
	if req.HTTPGet != nil {
		results = append(results, CheckHTTP(req.HTTPGet))
	}
	if req.TCP != nil {
		results = append(results, checkTarget(req.TCP.Host, req.TCP.Port))
	}
	if req.GRPC != nil {
		results = append(results, checkTarget(req.GRPC.Host, req.GRPC.Port))
	}
	if actions := len(results); actions != 1 {
		return fmt.Errorf("a probe must have exactly one action that this host supports, not %d: %w", actions, errdefs.ErrInvalidArgument)
	}
	if req.Timeout <= 0 {
		return fmt.Errorf("probe timeout %s must be positive: %w", req.Timeout, errdefs.ErrInvalidArgument)
	}
	return results[0]
}

func checkTarget(host string, port int32) error {
	switch {
	case host == "":
		return fmt.Errorf("target host must not be empty: %w", errdefs.ErrInvalidArgument)
	case port < 1 || port > 65535:
		return fmt.Errorf("port %d must be between 1 and 65535: %w", port, errdefs.ErrInvalidArgument)
	}
	return nil
}

func address(host string, port int32) string { return net.JoinHostPort(host, strconv.Itoa(int(port))) }

func failure(text string) *host.ProbeResult {
	return &host.ProbeResult{Outcome: host.ProbeFailure, Output: text}
}

// clean truncates text to maxOutput bytes and replaces invalid UTF-8.
func clean(text string) string {
	return strings.ToValidUTF8(text[:min(len(text), maxOutput)], "\uFFFD")
}

func tryTCP(ctx context.Context, req *host.TCPRequest, timeout time.Duration) *host.ProbeResult {
	dialer := newDialer()
	dialer.Timeout = timeout
	conn, err := dialer.DialContext(ctx, "tcp", address(req.Host, req.Port))
	if err != nil {
		return failure(err.Error())
	}
	_ = conn.Close() // an accepted connection is a success
	return &host.ProbeResult{Outcome: host.ProbeSuccess}
}
