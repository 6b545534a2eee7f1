// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"regexp"

	"github.com/distribution/reference"
	"google.golang.org/protobuf/encoding/protodelim"
	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/feature/imagemirror"
	imagemirrorpb "github.com/tombolo-dev/tombolo/internal/feature/imagemirror/pb"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

const maxRequestBytes = 8 << 10

var (
	// bodyHeaders are the only headers of a registry that reach the host.
	bodyHeaders = []string{"Content-Type", "Content-Length", "Content-Range", "Docker-Content-Digest"}
	// tagOrDigest matches nothing that could change the path of a URL.
	tagOrDigest = regexp.MustCompile(`^(?:` + reference.TagRegexp.String() + `|` + reference.DigestRegexp.String() + `)$`)
)

// server responds to the host's requests.
type server struct {
	grants  *grants
	metrics *metrics
}

// serve handles the request of one flow. A flow that is closed before its half-close is reset, after which containerd requests the rest.
func (s *server) serve(flow *tunnel.Flow) {
	request, err := readRequest(flow)
	if err != nil {
		s.metrics.requested(resultDenied)
		return
	}
	granted, source := s.grants.use(cmp.Or(request.GetToken(), sandboxGrant(request.GetRepository())))
	switch {
	case granted == nil:
		s.metrics.requested(resultDenied)
		s.reject(flow, &imagemirrorpb.FetchResponse{NoPull: true})
	case request.GetRepository() != source.repository || !tagOrDigest.MatchString(request.GetReference()):
		s.metrics.requested(resultDenied)
		s.reject(flow, &imagemirrorpb.FetchResponse{Status: http.StatusForbidden})
	default:
		defer context.AfterFunc(granted.ctx, flow.Close)()
		s.relay(flow, granted, source, request)
	}
}

func readRequest(flow *tunnel.Flow) (*imagemirrorpb.FetchRequest, error) {
	if flow.Protocol != networkpb.Protocol_PROTOCOL_TCP {
		return nil, errors.New("the flow is not a stream")
	}
	data, err := io.ReadAll(io.LimitReader(&tunnel.Reader{Flow: flow}, maxRequestBytes+1))
	if err != nil {
		return nil, err
	}
	if len(data) > maxRequestBytes {
		return nil, errors.New("the request is too large")
	}
	request := &imagemirrorpb.FetchRequest{}
	return request, proto.Unmarshal(data, request)
}

// relay streams the registry's response to the flow.
func (s *server) relay(flow *tunnel.Flow, granted *grant, source *source, request *imagemirrorpb.FetchRequest) {
	ctx := flow.Context()
	fail := func(err error) {
		if ctx.Err() == nil {
			s.metrics.requested(resultFailed)
			s.grants.fail(granted, err)
		}
	}
	response, err := source.fetch(ctx, request, mirrorWait)
	if errors.Is(err, errPostponed) {
		s.reject(flow, &imagemirrorpb.FetchResponse{Status: http.StatusTooManyRequests}) // containerd repeats the request
		return
	}
	if err != nil {
		fail(err)
		s.reject(flow, &imagemirrorpb.FetchResponse{Status: mirrorStatus(statusOf(err))})
		return
	}
	defer response.Body.Close()
	head := &imagemirrorpb.FetchResponse{Status: int32(response.StatusCode), Headers: map[string]string{}} //nolint:gosec // three digits
	for _, name := range bodyHeaders {
		if value := response.Header.Get(name); value != "" {
			head.Headers[name] = value
		}
	}
	if err := s.send(flow, head, response.Body); err != nil {
		fail(source.describe(err))
		return
	}
	s.metrics.requested(resultOK)
}

// mirrorStatus returns the status that containerd gets for a registry's. containerd would take a 401 for the mirror's own challenge.
func mirrorStatus(status int) int32 {
	if status < http.StatusBadRequest || status > http.StatusNetworkAuthenticationRequired || status == http.StatusUnauthorized {
		return http.StatusBadGateway
	}
	return int32(status)
}

// reject sends a response without a body.
func (s *server) reject(flow *tunnel.Flow, head *imagemirrorpb.FetchResponse) {
	_ = s.send(flow, head, http.NoBody) // it fails only if the host has stopped waiting
}

func (s *server) send(flow *tunnel.Flow, head *imagemirrorpb.FetchResponse, body io.Reader) error {
	var encoded bytes.Buffer
	if _, err := protodelim.MarshalTo(&encoded, head); err != nil {
		return err
	}
	if err := flow.Send(encoded.Bytes()); err != nil {
		return err
	}
	if err := imagemirror.Send(flow, body, s.metrics.sent); err != nil {
		return err
	}
	flow.CloseWrite()
	return nil
}
