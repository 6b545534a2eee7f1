// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"sync"
	"time"

	"google.golang.org/grpc"

	resolvconfpb "github.com/tombolo-dev/tombolo/internal/feature/resolvconf/pb"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

// DefaultPath is the file that the host reports in its facts, where the upstream servers replace a systemd-resolved stub.
const DefaultPath = "/etc/resolv.conf"

// readTimeout bounds one read of the file.
const readTimeout = 10 * time.Second

// Source is the engine's end: the file that pods inherit their DNS configuration from.
type Source struct {
	// Path is the file on the host. An empty path means that pods inherit nothing.
	Path   string
	client resolvconfpb.ResolvConfServiceClient
}

// NewSource returns the source for a path on the host. A nil path means DefaultPath.
func NewSource(conn grpc.ClientConnInterface, path *string) *Source {
	s := &Source{Path: DefaultPath, client: resolvconfpb.NewResolvConfServiceClient(conn)}
	if path != nil {
		s.Path = *path
	}
	return s
}

// Reader returns a function that reads the file, or nil if the host's facts already hold its content.
func (s *Source) Reader() func(context.Context) (string, error) {
	if s.Path == DefaultPath {
		return nil
	}
	return s.read
}

func (s *Source) read(ctx context.Context) (string, error) {
	if s.Path == "" {
		return "", nil
	}
	timed, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	response, err := s.client.Read(timed, &resolvconfpb.ReadRequest{Path: s.Path})
	if err != nil {
		return "", fmt.Errorf("reading --resolv-conf on the host: %w", grpcutil.ToNative(ctx, err))
	}
	return response.GetContent(), nil
}

// Facts returns a reader whose facts hold the content of this source. An unreadable file counts as empty, because it must fail
// only the creation of sandboxes, not the node.
func (s *Source) Facts(base host.FactsReader) host.FactsReader {
	if s.Path == DefaultPath {
		return base
	}
	return factsReader{base, s}
}

type factsReader struct {
	base   host.FactsReader
	source *Source
}

// Facts sends both requests concurrently, because callers derive the host's clock offset from the duration of the call.
func (r factsReader) Facts(ctx context.Context) (*host.Facts, error) {
	var content string
	var reading sync.WaitGroup
	reading.Go(func() { content, _ = r.source.read(ctx) })
	facts, err := r.base.Facts(ctx)
	reading.Wait()
	if err != nil {
		return nil, err
	}
	replaced := *facts
	replaced.ResolvConf = content
	return &replaced, nil
}
