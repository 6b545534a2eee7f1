// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"fmt"

	"github.com/containerd/errdefs"
	"github.com/distribution/reference"
	"google.golang.org/grpc"

	"github.com/tombolo-dev/tombolo/internal/feature/imagemirror"
	imagemirrorpb "github.com/tombolo-dev/tombolo/internal/feature/imagemirror/pb"
	"github.com/tombolo-dev/tombolo/internal/protocol/calllimit"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

// Register adds ImageMirrorService to a server.
func (m *Mirror) Register(server grpc.ServiceRegistrar) {
	imagemirrorpb.RegisterImageMirrorServiceServer(server, &service{mirror: m})
}

type service struct {
	imagemirrorpb.UnimplementedImageMirrorServiceServer
	mirror *Mirror
}

// CallLimits implements calllimit.Declarer.
func (*service) CallLimits() calllimit.Limits {
	return calllimit.Limits{imagemirrorpb.ImageMirrorService_Tunnel_FullMethodName: {SurvivesSilence: true}}
}

func (s *service) Inspect(ctx context.Context, request *imagemirrorpb.InspectRequest) (*imagemirrorpb.InspectResponse, error) {
	if request.GetRegistry() == "" {
		return s.mirror.inspect(ctx), nil
	}
	repository, err := imagemirror.ParseRepository(request.GetRegistry() + "/team/app") // the name becomes part of a path
	if err != nil {
		return nil, grpcutil.ToStatus(fmt.Errorf("%w: %w", err, errdefs.ErrInvalidArgument))
	}
	return s.mirror.inspectRegistry(reference.Domain(repository)), nil
}

func (s *service) Configure(ctx context.Context, request *imagemirrorpb.ConfigureRequest) (*imagemirrorpb.ConfigureResponse, error) {
	if s.mirror.opts.ReadOnly {
		return nil, grpcutil.ToStatus(fmt.Errorf("the host process is read-only: %w", errdefs.ErrPermissionDenied))
	}
	var pause []reference.Named
	for _, text := range request.GetPauseRepositories() {
		repository, err := imagemirror.ParseRepository(text)
		if err != nil {
			return nil, grpcutil.ToStatus(fmt.Errorf("pause repository %w: %w", err, errdefs.ErrInvalidArgument))
		}
		pause = append(pause, repository)
	}
	switch err := s.mirror.configure(ctx, pause); {
	case errdefs.IsUnavailable(err):
		return nil, grpcutil.ToStatus(err)
	case err != nil:
		return &imagemirrorpb.ConfigureResponse{Problem: err.Error()}, nil //nolint:nilerr // the node must distinguish this from a failed call
	}
	return &imagemirrorpb.ConfigureResponse{}, nil
}

// Tunnel makes a call the main carrier of a new tunnel or of the current one.
func (s *service) Tunnel(stream imagemirrorpb.ImageMirrorService_TunnelServer) error {
	acceptor := tunnel.Acceptor{Current: s.mirror.currentTunnel, Start: s.mirror.startSession}
	return grpcutil.ToStatus(acceptor.Serve(stream))
}
