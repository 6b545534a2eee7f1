// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Header is an HTTP request header. A name may be repeated.
type Header struct {
	Name  string
	Value string
}

// SchemeH2C is the HTTPRequest scheme for cleartext HTTP/2 with prior knowledge.
const SchemeH2C = "h2c"

// HTTPRequest is a GET request that the host sends for a probe or a hook. Headers are sent unchanged, so the caller must add the
// kubelet's default headers. A "Host" header overrides the request's host.
type HTTPRequest struct {
	// Scheme is "http", "https" (without certificate verification) or SchemeH2C.
	Scheme string
	// Host is an IP address or a name that the host resolves.
	Host string
	Port int32
	// Path includes the query, as in HTTPGetAction.
	Path    string
	Headers []Header
}

// TCPRequest is the target of a TCP probe.
type TCPRequest struct {
	Host string
	Port int32
}

// GRPCRequest is a request to the gRPC health service.
type GRPCRequest struct {
	Host    string
	Port    int32
	Service string
	// TLS enables TLS without certificate verification.
	TLS       bool
	UserAgent string
}

// ProbeRequest is one attempt of a network probe. Exactly one of HTTPGet, TCP and GRPC is set.
type ProbeRequest struct {
	HTTPGet *HTTPRequest
	TCP     *TCPRequest
	GRPC    *GRPCRequest
	// Timeout limits the whole attempt and is measured on the host.
	Timeout time.Duration
	// PodUID is the probed pod. A host policy limits the target to this pod's addresses, and denies every target if it is empty.
	PodUID types.UID
}

// ProbeOutcome classifies the result of a probe attempt.
type ProbeOutcome int

// Probe outcomes. A warning is a success that is reported to the user.
const (
	ProbeFailure ProbeOutcome = iota
	ProbeSuccess
	ProbeWarning
)

// ProbeResult is the result of a probe attempt.
type ProbeResult struct {
	Outcome ProbeOutcome
	// Output is the first 10 KiB of the response, or the failure message in the kubelet's wording.
	Output string
}

// Prober runs network probes from the host.
type Prober interface {
	// Probe runs one attempt. A missing or bad response from the container is a result, not an error. An error implies nothing
	// about the container's health: Unavailable and DeadlineExceeded mean that the host did not respond, InvalidArgument that the
	// request is invalid, PermissionDenied that the host policy denies the target, and any other error that reading the
	// container's response failed partway.
	Probe(ctx context.Context, req ProbeRequest) (*ProbeResult, error)
}
