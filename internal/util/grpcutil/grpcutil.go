// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package grpcutil

import (
	"context"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	"github.com/containerd/errdefs/pkg/errgrpc"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
)

// Call makes a unary call with a timeout, unless that is zero, and converts the error with ToNative.
func Call[Req, Resp any](
	ctx context.Context, timeout time.Duration, rpc func(context.Context, Req, ...grpc.CallOption) (Resp, error), req Req,
) (Resp, error) {
	callCtx := ctx
	if timeout > 0 {
		var cancel context.CancelFunc
		callCtx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	resp, err := rpc(callCtx, req)
	return resp, ToNative(ctx, err)
}

// ToNative converts a call's gRPC error to an errdefs class. If ctx is done, it returns ctx.Err(). Any other cancellation means
// that the connection was closed, and is Unavailable.
func ToNative(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	_, fromWire := status.FromError(err)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case !fromWire:
		return err
	case status.Code(err) == codes.Canceled:
		return fmt.Errorf("%w: the connection to the host was closed during the call", errdefs.ErrUnavailable)
	default:
		return errgrpc.ToNative(err)
	}
}

// ToStatus converts a host error to a gRPC status that carries only its class and message. An unclassified error is Internal.
func ToStatus(err error) error {
	if err == nil {
		return nil
	}
	st := status.Convert(errgrpc.ToGRPC(err))
	if st.Code() == codes.Unknown {
		return status.Error(codes.Internal, st.Message())
	}
	return status.Error(st.Code(), st.Message())
}

// PeerAddress returns the caller's network address for use in messages.
func PeerAddress(ctx context.Context) string {
	if from, ok := peer.FromContext(ctx); ok {
		return from.Addr.String()
	}
	return "unknown"
}

// PeerCommonName returns the common name of the caller's client certificate, or "" if there is none.
func PeerCommonName(ctx context.Context) string {
	if from, ok := peer.FromContext(ctx); ok {
		if info, ok := from.AuthInfo.(credentials.TLSInfo); ok && len(info.State.PeerCertificates) > 0 {
			return info.State.PeerCertificates[0].Subject.CommonName
		}
	}
	return ""
}
