// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"time"

	"github.com/containerd/errdefs"
	"google.golang.org/protobuf/types/known/durationpb"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

func (c *client) RunHook(ctx context.Context, req host.HookRequest) (*host.HookResult, error) {
	resp, err := grpcutil.Call(ctx, hookDeadline(req.Timeout), c.host.RunHook, hookToWire(req))
	if err != nil {
		return nil, err
	}
	return &host.HookResult{
		ExitCode:       resp.GetExitCode(),
		Output:         resp.GetOutput(),
		TimedOut:       resp.GetTimedOut(),
		Interrupted:    resp.GetInterrupted(),
		HTTPFallback:   resp.GetHttpFallback(),
		ContainerEnded: resp.GetContainerEnded(),
		Duration:       resp.GetDuration().AsDuration(),
	}, nil
}

func (s *service) RunHook(ctx context.Context, r *hostpb.RunHookRequest) (*hostpb.RunHookResponse, error) {
	req := hookFromWire(r)
	denied := s.targets.Hook(ctx, s.guard, req)
	if denied != nil {
		req.JoinOnly = true // a run that started while its target was allowed keeps its result
	}
	result, err := s.host.RunHook(ctx, req)
	if denied != nil && errdefs.IsNotFound(err) {
		return nil, denied
	}
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	resp := &hostpb.RunHookResponse{
		ExitCode:       result.ExitCode,
		Output:         result.Output,
		TimedOut:       result.TimedOut,
		Interrupted:    result.Interrupted,
		HttpFallback:   result.HTTPFallback,
		ContainerEnded: result.ContainerEnded,
	}
	if result.Duration > 0 {
		resp.Duration = durationpb.New(result.Duration)
	}
	return resp, nil
}

func hookToWire(req host.HookRequest) *hostpb.RunHookRequest {
	out := &hostpb.RunHookRequest{
		PodUid:      string(req.PodUID),
		ContainerId: req.ContainerID,
		Kind:        req.Kind,
		Command:     req.Command,
		HttpGet:     httpToWire(req.HTTPGet),
		Timeout:     durationToWire(req.Timeout),
		JoinOnly:    req.JoinOnly,
	}
	if req.Sleep != nil {
		out.Sleep = durationpb.New(*req.Sleep)
	}
	return out
}

func hookFromWire(r *hostpb.RunHookRequest) host.HookRequest {
	out := host.HookRequest{
		PodUID:      types.UID(r.GetPodUid()),
		ContainerID: r.GetContainerId(),
		Kind:        r.GetKind(),
		Command:     r.GetCommand(),
		HTTPGet:     httpFromWire(r.GetHttpGet()),
		Timeout:     r.GetTimeout().AsDuration(),
		JoinOnly:    r.GetJoinOnly(),
	}
	if r.Sleep != nil {
		out.Sleep = new(r.GetSleep().AsDuration())
	}
	return out
}

// durationToWire omits a zero duration.
func durationToWire(d time.Duration) *durationpb.Duration {
	if d == 0 {
		return nil
	}
	return durationpb.New(d)
}
