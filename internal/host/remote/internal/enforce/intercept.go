// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package enforce

import (
	"context"
	"fmt"
	"strings"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// Intercept is a grpc.UnaryServerInterceptor that runs the checks common to all methods.
func (g Guard) Intercept(ctx context.Context, req any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	if g.Policy == nil {
		return handle(ctx, req)
	}
	if err := g.checkKnownFields(info.FullMethod, req); err != nil {
		return nil, err
	}
	if err := g.checkTarget(ctx, req); err != nil {
		return nil, err
	}
	if _, ok := req.(*runtimeapi.RemoveImageRequest); ok { // the host collects images itself, and the runtime does not record who pulled one
		return nil, g.report(fmt.Errorf("host policy does not allow removing images (denied by every policy): %w", errdefs.ErrPermissionDenied), info.FullMethod, "")
	}
	response, err := handle(ctx, req)
	// The verbose status is the runtime's configuration, which can contain registry credentials.
	if r, ok := response.(*runtimeapi.StatusResponse); ok && len(r.GetInfo()) > 0 {
		r.Info = cri.OnlyCDIInfo(r.GetInfo())
	}
	return response, err
}

// checkKnownFields denies a RuntimeService request with unknown fields. The policy cannot check them, but a newer runtime applies them.
func (g Guard) checkKnownFields(method string, req any) error {
	message, ok := req.(proto.Message)
	if !ok || !strings.HasPrefix(method, "/"+runtimeapi.RuntimeService_ServiceDesc.ServiceName+"/") || !hasUnknownFields(message) {
		return nil
	}
	return g.report(fmt.Errorf("host policy does not allow CRI fields unknown to this version; upgrade tombolo host: %w", errdefs.ErrPermissionDenied), method, "")
}

// hasUnknownFields reports whether m or any nested message has unknown fields.
func hasUnknownFields(m proto.Message) bool {
	known := m.ProtoReflect().New().Interface()
	data, err := proto.Marshal(m)
	if err == nil {
		err = proto.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(data, known)
	}
	return err != nil || !proto.Equal(m, known) // Equal also compares unknown fields
}

// checkTarget denies a request for a container or sandbox that no Tombolo node created. The policy never checked those, and an
// exec would gain their privileges.
func (g Guard) checkTarget(ctx context.Context, req any) error {
	what, labels, err := g.lookUpTarget(ctx, req)
	if status.Code(err) == codes.NotFound || what == "" {
		return nil // the handler decides how to report a missing object
	}
	if err != nil || cri.IsLabelled(labels) {
		return err
	}
	return g.report(fmt.Errorf("%s does not belong to a Tombolo node: %w", what, errdefs.ErrPermissionDenied), what, "")
}

// lookUpTarget returns a description and the labels of the container or sandbox that req refers to, or "" if there is none.
func (g Guard) lookUpTarget(ctx context.Context, req any) (what string, labels map[string]string, err error) {
	switch r := req.(type) {
	case interface{ GetContainerId() string }:
		c, err := g.Runtime.ContainerStatus(ctx, &runtimeapi.ContainerStatusRequest{ContainerId: r.GetContainerId()})
		return "container " + r.GetContainerId(), c.GetStatus().GetLabels(), err
	case interface{ GetPodSandboxId() string }:
		s, err := g.Runtime.PodSandboxStatus(ctx, &runtimeapi.PodSandboxStatusRequest{PodSandboxId: r.GetPodSandboxId()})
		return "sandbox " + r.GetPodSandboxId(), s.GetStatus().GetLabels(), err
	}
	return "", nil, nil
}
