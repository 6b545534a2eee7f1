// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"cmp"
	"context"
	"fmt"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

func (c *client) Probe(ctx context.Context, req host.ProbeRequest) (*host.ProbeResult, error) {
	resp, err := grpcutil.Call(ctx, withSlack(req.Timeout), c.host.Probe, probeToWire(req))
	if err != nil {
		return nil, err
	}
	return probeResultFromWire(resp)
}

func probeResultFromWire(resp *hostpb.ProbeResponse) (*host.ProbeResult, error) {
	outcome, err := outcomeFromWire(resp.GetOutcome())
	if err != nil {
		return nil, err
	}
	return &host.ProbeResult{Outcome: outcome, Output: resp.GetOutput()}, nil
}

func (s *service) Probe(ctx context.Context, r *hostpb.ProbeRequest) (*hostpb.ProbeResponse, error) {
	req := probeFromWire(r)
	if err := s.targets.Probe(ctx, s.guard, req); err != nil {
		return nil, err
	}
	result, err := s.host.Probe(ctx, req)
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	return probeResultToWire(result), nil
}

func probeResultToWire(result *host.ProbeResult) *hostpb.ProbeResponse {
	outcome := cmp.Or(outcomesToWire[result.Outcome], hostpb.ProbeOutcome_PROBE_OUTCOME_FAILURE)
	return &hostpb.ProbeResponse{Outcome: outcome, Output: result.Output}
}

func probeToWire(req host.ProbeRequest) *hostpb.ProbeRequest {
	out := &hostpb.ProbeRequest{PodUid: string(req.PodUID), Timeout: durationToWire(req.Timeout)}
	switch {
	case req.HTTPGet != nil:
		out.Action = &hostpb.ProbeRequest_HttpGet{HttpGet: httpToWire(req.HTTPGet)}
	case req.TCP != nil:
		out.Action = &hostpb.ProbeRequest_Tcp{Tcp: &hostpb.TCPRequest{Host: req.TCP.Host, Port: req.TCP.Port}}
	case req.GRPC != nil:
		target := &hostpb.GRPCRequest{Host: req.GRPC.Host, Port: req.GRPC.Port, Service: req.GRPC.Service, UserAgent: req.GRPC.UserAgent}
		out.Action = &hostpb.ProbeRequest_Grpc{Grpc: target}
		if req.GRPC.TLS {
			out.Action = &hostpb.ProbeRequest_GrpcTls{GrpcTls: target}
		}
	}
	return out
}

// probeFromWire drops an unknown action, so that the host rejects the request as having none.
func probeFromWire(r *hostpb.ProbeRequest) host.ProbeRequest {
	out := host.ProbeRequest{PodUID: types.UID(r.GetPodUid()), Timeout: r.GetTimeout().AsDuration()}
	switch action := r.GetAction().(type) {
	case *hostpb.ProbeRequest_HttpGet:
		out.HTTPGet = httpFromWire(action.HttpGet)
	case *hostpb.ProbeRequest_Tcp:
		out.TCP = &host.TCPRequest{Host: action.Tcp.GetHost(), Port: action.Tcp.GetPort()}
	case *hostpb.ProbeRequest_Grpc:
		out.GRPC = grpcFromWire(action.Grpc)
	case *hostpb.ProbeRequest_GrpcTls:
		out.GRPC = grpcFromWire(action.GrpcTls)
		out.GRPC.TLS = true
	}
	return out
}

func grpcFromWire(r *hostpb.GRPCRequest) *host.GRPCRequest {
	return &host.GRPCRequest{Host: r.GetHost(), Port: r.GetPort(), Service: r.GetService(), UserAgent: r.GetUserAgent()}
}

var outcomesToWire = map[host.ProbeOutcome]hostpb.ProbeOutcome{
	host.ProbeSuccess: hostpb.ProbeOutcome_PROBE_OUTCOME_SUCCESS,
	host.ProbeWarning: hostpb.ProbeOutcome_PROBE_OUTCOME_WARNING,
	host.ProbeFailure: hostpb.ProbeOutcome_PROBE_OUTCOME_FAILURE,
}

// outcomeFromWire returns an error for an unknown outcome, which must not count as a probe failure.
func outcomeFromWire(o hostpb.ProbeOutcome) (host.ProbeOutcome, error) {
	for outcome, wire := range outcomesToWire {
		if wire == o {
			return outcome, nil
		}
	}
	return host.ProbeFailure, fmt.Errorf("the host returned unknown probe outcome %s; upgrade the node: %w", o, errdefs.ErrNotImplemented)
}

func httpToWire(req *host.HTTPRequest) *hostpb.HTTPRequest {
	if req == nil {
		return nil
	}
	out := &hostpb.HTTPRequest{Scheme: req.Scheme, Host: req.Host, Port: req.Port, Path: req.Path}
	for _, header := range req.Headers {
		out.Headers = append(out.Headers, &hostpb.HTTPHeader{Name: header.Name, Value: header.Value})
	}
	return out
}

func httpFromWire(r *hostpb.HTTPRequest) *host.HTTPRequest {
	if r == nil {
		return nil
	}
	out := &host.HTTPRequest{Scheme: r.GetScheme(), Host: r.GetHost(), Port: r.GetPort(), Path: r.GetPath()}
	for _, header := range r.GetHeaders() {
		out.Headers = append(out.Headers, host.Header{Name: header.GetName(), Value: header.GetValue()})
	}
	return out
}
