// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"crypto/subtle"
	"io"
	"net/http"
	"regexp"
	"slices"

	"github.com/distribution/reference"
	"google.golang.org/protobuf/encoding/protodelim"
	"google.golang.org/protobuf/proto"

	imagemirrorpb "github.com/tombolo-dev/tombolo/internal/feature/imagemirror/pb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

// secretHeader carries the secret from hosts.toml.
const secretHeader = "Tombolo-Mirror-Secret" //nolint:gosec // the name of a header

var contentPath = regexp.MustCompile(`^/v2/(.+)/(manifests|blobs)/([^/]+)$`)

// serveHTTP handles a request of containerd. After any failure, containerd tries the registry itself.
func (m *Mirror) serveHTTP(w http.ResponseWriter, r *http.Request) {
	request, s := m.parseRequest(r), m.session.Load()
	switch {
	case subtle.ConstantTimeCompare([]byte(r.Header.Get(secretHeader)), []byte(m.secret)) != 1:
		http.Error(w, "this registry mirror serves only containerd", http.StatusForbidden)
	case request == nil:
		http.Error(w, "this registry mirror serves only GET and HEAD of manifests and blobs", http.StatusBadRequest)
	case s == nil:
		http.Error(w, errNoTunnel.Error(), http.StatusServiceUnavailable)
	case request.GetToken() == "" && !slices.ContainsFunc(s.pause, func(p reference.Named) bool { return p.Name() == request.GetRepository() }):
		challenge(w)
	default:
		m.relay(r.Context(), w, s, request)
	}
}

// parseRequest returns nil unless the mirror serves such a request. It replaces the credentials with their pull's token.
func (m *Mirror) parseRequest(r *http.Request) *imagemirrorpb.FetchRequest {
	match := contentPath.FindStringSubmatch(r.URL.Path)
	if match == nil || r.Method != http.MethodGet && r.Method != http.MethodHead {
		return nil
	}
	request := &imagemirrorpb.FetchRequest{
		Repository: r.URL.Query().Get("ns") + "/" + match[1],
		Blob:       match[2] == "blobs",
		Reference:  match[3],
		Head:       r.Method == http.MethodHead,
		Accept:     r.Header.Values("Accept"),
		Range:      r.Header.Get("Range"),
	}
	user, password, _ := r.BasicAuth()
	request.Token = m.pulls.tokenFor(request.GetRepository(), login{user: user, password: password})
	return request
}

// challenge makes containerd repeat a request with the credentials of its CRI call.
func challenge(w http.ResponseWriter) {
	w.Header().Set("WWW-Authenticate", `Basic realm="tombolo"`)
	http.Error(w, "the node has not routed this pull through the cluster", http.StatusUnauthorized)
}

func (m *Mirror) relay(ctx context.Context, w http.ResponseWriter, s *session, request *imagemirrorpb.FetchRequest) {
	flow, err := s.open(ctx)
	if err != nil {
		m.pulls.abandon(request.GetToken())
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	defer flow.Close()
	defer context.AfterFunc(ctx, flow.Close)()
	response, body, err := exchange(flow, request)
	switch {
	case err != nil:
		http.Error(w, "the node did not respond: "+err.Error(), http.StatusBadGateway)
	case response.GetNoPull():
		m.pulls.abandon(request.GetToken())
		challenge(w)
	case response.GetStatus() < http.StatusOK || response.GetStatus() > http.StatusNetworkAuthenticationRequired:
		http.Error(w, "the node's response has no valid status", http.StatusBadGateway)
	default:
		for name, value := range response.GetHeaders() {
			w.Header().Set(name, value)
		}
		w.WriteHeader(int(response.GetStatus()))
		if _, err := io.Copy(w, body); err != nil {
			// containerd must see a truncated body, for which it requests the rest.
			_ = http.NewResponseController(w).Flush()
			panic(http.ErrAbortHandler)
		}
	}
}

// exchange sends a request, and returns the start of the response.
func exchange(flow *tunnel.Flow, request *imagemirrorpb.FetchRequest) (*imagemirrorpb.FetchResponse, io.Reader, error) {
	encoded, err := proto.Marshal(request)
	if err != nil {
		return nil, nil, err
	}
	if err := flow.Send(encoded); err != nil {
		return nil, nil, err
	}
	flow.CloseWrite()
	response, body := &imagemirrorpb.FetchResponse{}, &tunnel.Reader{Flow: flow}
	return response, body, protodelim.UnmarshalFrom(body, response)
}
