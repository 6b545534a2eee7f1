// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"errors"
	"fmt"

	"github.com/containerd/errdefs"
	"github.com/distribution/reference"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/imagemirror"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

// Conn returns a CRI connection that adds the mirror to containerd's configuration during the calls that need it.
func (m *Mirror) Conn(runtime grpc.ClientConnInterface) grpc.ClientConnInterface {
	return &mirroredConn{ClientConnInterface: runtime, mirror: m}
}

type mirroredConn struct {
	grpc.ClientConnInterface
	mirror *Mirror
}

func (c *mirroredConn) Invoke(ctx context.Context, method string, args, reply any, options ...grpc.CallOption) error {
	switch request := args.(type) {
	case *runtimeapi.PullImageRequest:
		if request.GetAuth().GetUsername() == imagemirror.TokenUser {
			return c.mirror.pull(ctx, request, func(ctx context.Context, request *runtimeapi.PullImageRequest) error {
				return c.ClientConnInterface.Invoke(ctx, method, request, reply, options...)
			})
		}
	case *runtimeapi.RunPodSandboxRequest:
		defer c.mirror.mirrorPause()()
	}
	return c.ClientConnInterface.Invoke(ctx, method, args, reply, options...)
}

// pull sends a request that has a token. It fails with UNAVAILABLE as soon as the node cannot serve the pull, so that the node
// repeats it without a backoff.
func (m *Mirror) pull(
	ctx context.Context, request *runtimeapi.PullImageRequest, send func(context.Context, *runtimeapi.PullImageRequest) error,
) error {
	named, err := reference.ParseNormalizedNamed(request.GetImage().GetImage())
	if err != nil {
		return grpcutil.ToStatus(fmt.Errorf("%w: %w", err, errdefs.ErrInvalidArgument))
	}
	s := m.session.Load()
	if s == nil {
		return grpcutil.ToStatus(errNoTunnel)
	}
	release, err := m.entries.hold(reference.Domain(named), s.endpoint)
	if err != nil {
		return grpcutil.ToStatus(errdefs.ErrFailedPrecondition.WithMessage("the host cannot add its registry mirror: " + err.Error()))
	}
	defer release()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	abandon := func() { cancel(errNoTunnel) }
	defer context.AfterFunc(s.ctx, abandon)()
	running := &pull{token: request.GetAuth().GetPassword(), repository: named.Name(), login: ownLogin(request.GetAuth()), abandon: abandon}
	defer m.pulls.add(running)()

	request = proto.CloneOf(request)
	request.Auth = running.auth(s.endpoint)
	err = send(ctx, request)
	if err != nil && (errors.Is(context.Cause(ctx), errNoTunnel) || s.tunnel.Err() != nil) {
		return grpcutil.ToStatus(errNoTunnel)
	}
	return err
}

// mirrorPause adds the registries of the pause repositories until release is called.
func (m *Mirror) mirrorPause() (release func()) {
	var releases []func()
	if s := m.session.Load(); s != nil && !s.lost() {
		for _, repository := range s.pause {
			release, err := m.entries.hold(reference.Domain(repository), s.endpoint)
			if err != nil { // the image is usually present, and tombolo check reports the cause
				m.opts.Logger.Debug("Failed to add the registry mirror for the sandbox image", "repository", repository.Name(), "error", err)
				continue
			}
			releases = append(releases, release)
		}
	}
	return func() {
		for _, release := range releases {
			release()
		}
	}
}
