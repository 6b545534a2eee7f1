// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package streaming

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"net/url"
	"sync/atomic"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
)

// Dialer connects to the runtime's streaming server. It is safe for concurrent use.
type Dialer struct {
	// IsLocal reports whether an IP address belongs to this machine.
	IsLocal func(netip.Addr) bool
	Logger  *slog.Logger

	address atomic.Value // string: the host:port of the latest streaming URL
}

// ObserveStreaming wraps a CRI connection and records the address in each streaming URL that the runtime returns.
func (d *Dialer) ObserveStreaming(conn grpc.ClientConnInterface) grpc.ClientConnInterface {
	return observedConn{ClientConnInterface: conn, dialer: d}
}

type observedConn struct {
	grpc.ClientConnInterface
	dialer *Dialer
}

// Invoke performs a unary call and records the streaming URL in its response, if there is one.
func (c observedConn) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	if err := c.ClientConnInterface.Invoke(ctx, method, args, reply, opts...); err != nil {
		return err
	}
	if resp, ok := reply.(interface{ GetUrl() string }); ok { // the responses of Exec, Attach and PortForward
		c.dialer.record(resp.GetUrl())
	}
	return nil
}

func (d *Dialer) record(streamingURL string) {
	parsed, err := url.Parse(streamingURL)
	if err != nil || parsed.Host == "" {
		d.Logger.Warn("Failed to parse the runtime's streaming URL", "error", err)
		return
	}
	d.address.Store(parsed.Host)
}

// DialStreaming connects to address. It returns PermissionDenied unless address is the latest one that the runtime returned.
func (d *Dialer) DialStreaming(ctx context.Context, address string) (net.Conn, error) {
	if d.address.Load() != address {
		return nil, fmt.Errorf("%q is not the address of the runtime's streaming server: %w", address, errdefs.ErrPermissionDenied)
	}
	target, err := d.dialTarget(address)
	if err != nil {
		return nil, err
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", target)
	if err != nil && ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if err != nil {
		return nil, fmt.Errorf("connecting to the runtime's streaming server: %w: %w", err, errdefs.ErrUnavailable)
	}
	return conn, nil
}

// dialTarget returns the address to dial for a listener on this machine, and rejects addresses of other machines.
func (d *Dialer) dialTarget(address string) (string, error) {
	name, port, err := net.SplitHostPort(address)
	if err != nil {
		return "", fmt.Errorf("streaming address %q: %w: %w", address, err, errdefs.ErrPermissionDenied)
	}
	if name == "localhost" {
		return address, nil
	}
	ip, err := netip.ParseAddr(name)
	if err != nil {
		return "", fmt.Errorf("streaming address %q has no IP address: %w", address, errdefs.ErrPermissionDenied)
	}
	switch {
	case ip.IsUnspecified() && ip.Is4():
		return net.JoinHostPort("127.0.0.1", port), nil
	case ip.IsUnspecified():
		return net.JoinHostPort("localhost", port), nil
	case ip.IsLoopback() || d.IsLocal(ip.Unmap()):
		return address, nil
	default:
		return "", fmt.Errorf("streaming address %q does not belong to this machine: %w", address, errdefs.ErrPermissionDenied)
	}
}
