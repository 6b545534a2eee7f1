// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// streamProxy connects clients to the runtime's streaming server.
type streamProxy struct {
	dialer         host.Dialer
	runStream      func(relay func(context.Context)) // optional
	connectTimeout time.Duration
	idleTimeout    time.Duration
	clock          clock.Clock
	log            *slog.Logger
}

// tunnel proxies the client's connection to the streaming server at location and returns when the stream ends. If it returns an
// error, no response has been written yet.
//
// k8s.io/apimachinery's UpgradeAwareHandler is unsuitable because it closes both connections as soon as either direction ends.
// The runtime closes right after the exit status, when a slow client may still have megabytes to receive, and a ping from the
// client would then truncate the output; see pipe.
func (s *streamProxy) tunnel(w http.ResponseWriter, r *http.Request, location string) error {
	target, err := parseLocation(location)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	upstream, err := s.connectWithTimeout(cancel, func() (*backend, error) { return s.connect(ctx, r, target) })
	if err != nil {
		return err
	}
	if upstream.response.StatusCode != http.StatusSwitchingProtocols {
		return upstream.relayRejection(w)
	}
	client, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return fmt.Errorf("hijacking the client connection: %w", err)
	}
	p := &pipe{
		client: client, fromClient: unread(buffered.Reader, client), backend: upstream.conn, fromBackend: upstream.from,
		clock: s.clock, idle: s.idleTimeout, spdy: isSPDY(upstream.response),
	}
	if expectsExitStatus(upstream.response) {
		p.exitStatus = &exitStatusWriter{client: (*clientWriter)(p)}
	}
	upstream.response.Body = nil
	if err := upstream.response.Write(client); err != nil {
		_ = client.Close()
		return nil
	}
	upstream.detach()
	s.relay(ctx, p, r.URL.Path)
	return nil
}

// relay runs a pipe. With runStream, the pipe continues when ctx is canceled, and only this call returns.
func (s *streamProxy) relay(ctx context.Context, p *pipe, path string) {
	done := make(chan struct{})
	run := func(ctx context.Context) {
		defer close(done)
		reason := p.run(ctx)
		s.log.Debug("Stream ended", "path", path, "reason", reason)
	}
	if s.runStream == nil {
		run(ctx)
		return
	}
	s.runStream(run)
	select {
	case <-done:
	case <-ctx.Done():
	}
}

func isSPDY(response *http.Response) bool {
	return strings.HasPrefix(response.Header.Get("Upgrade"), "SPDY/")
}

// connectWithTimeout runs connect, and aborts it with cancel if it does not return within CallTimeout.
func (s *streamProxy) connectWithTimeout(cancel context.CancelFunc, connect func() (*backend, error)) (*backend, error) {
	type result struct {
		upstream *backend
		err      error
	}
	connected := make(chan result, 1)
	go func() {
		upstream, err := connect()
		connected <- result{upstream, err}
	}()
	timer := s.clock.NewTimer(s.connectTimeout)
	defer timer.Stop()
	select {
	case got := <-connected:
		return got.upstream, got.err
	case <-timer.C():
		cancel()
		<-connected
		return nil, fmt.Errorf("%w: the runtime's streaming server did not respond within %s",
			errdefs.ErrUnavailable, s.connectTimeout)
	}
}
