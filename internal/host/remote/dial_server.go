// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"errors"
	"io"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

// connectTargetTimeout bounds the host's connection attempt to a Dial target.
const connectTargetTimeout = 10 * time.Second

type dialServer = grpc.BidiStreamingServer[hostpb.DialRequest, hostpb.DialResponse]

func (s *service) Dial(stream dialServer) error {
	first, err := stream.Recv()
	if err != nil {
		return err
	}
	conn, err := s.connectTarget(stream.Context(), first)
	if err != nil {
		return grpcutil.ToStatus(err)
	}
	defer conn.Close()
	if err := stream.Send(&hostpb.DialResponse{Message: &hostpb.DialResponse_Connected{Connected: &hostpb.Connected{}}}); err != nil {
		return err
	}
	return s.relay(stream, conn)
}

func (s *service) connectTarget(ctx context.Context, first *hostpb.DialRequest) (net.Conn, error) {
	target, ok := first.GetMessage().(*hostpb.DialRequest_StreamingAddress)
	if !ok {
		return nil, status.Error(codes.InvalidArgument, "the first Dial message must name the target")
	}
	ctx, cancel := context.WithTimeout(ctx, connectTargetTimeout)
	defer cancel()
	return s.host.DialStreaming(ctx, target.StreamingAddress)
}

// relay copies data in both directions until both are closed or one fails.
func (s *service) relay(stream dialServer, conn net.Conn) error {
	// After the caller has half-closed, no Recv is pending that would detect a disconnect.
	stop := context.AfterFunc(stream.Context(), func() { reset(conn) })
	defer stop()
	toTarget := make(chan error, 1)
	s.relays.Go(func() { toTarget <- relayToTarget(stream, conn) })
	err := relayToCaller(stream, conn)
	if err == nil {
		return <-toTarget
	}
	select {
	case first := <-toTarget:
		if first != nil {
			return first
		}
	default:
		// relayToTarget is blocked in Recv and exits once this handler returns.
	}
	return err
}

// relayToTarget copies data to the target until the caller half-closes. A caller disconnect resets the connection. A write error
// does not, because data that the target sent before closing must still be read.
func relayToTarget(stream dialServer, conn net.Conn) error {
	for {
		message, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return closeWrite(conn)
		}
		if err != nil {
			reset(conn)
			return err
		}
		if _, err := conn.Write(message.GetData()); err != nil {
			return status.Errorf(codes.Aborted, "writing to the target: %v", err)
		}
	}
}

// relayToCaller copies data to the caller until the target half-closes.
func relayToCaller(stream dialServer, conn net.Conn) error {
	buffer := make([]byte, chunkSize)
	for {
		n, err := conn.Read(buffer)
		if n > 0 {
			// Copy the data, because gRPC may use the message after Send returns.
			data := append([]byte(nil), buffer[:n]...)
			if err := stream.Send(&hostpb.DialResponse{Message: &hostpb.DialResponse_Data{Data: data}}); err != nil {
				return err
			}
		}
		if errors.Is(err, io.EOF) {
			return stream.Send(&hostpb.DialResponse{Message: &hostpb.DialResponse_Eof{Eof: &hostpb.EndOfStream{}}})
		}
		if err != nil {
			return status.Errorf(codes.Aborted, "reading from the target: %v", err)
		}
	}
}

func closeWrite(conn net.Conn) error {
	half, ok := conn.(interface{ CloseWrite() error })
	if !ok {
		return status.Errorf(codes.Internal, "%T does not support half-close", conn)
	}
	if err := half.CloseWrite(); err != nil && !errors.Is(err, net.ErrClosed) {
		return status.Errorf(codes.Aborted, "half-closing the connection to the target: %v", err)
	}
	return nil
}

// reset closes conn with a TCP RST, so that the target sees an error instead of EOF.
func reset(conn net.Conn) {
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0) // fails if conn is already closed
	}
	_ = conn.Close()
}
