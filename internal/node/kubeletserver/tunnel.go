// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/containerd/errdefs"
)

// tunnel proxies the client's connection to the streaming server at location and returns when the stream ends. If it returns an
// error, no response has been written yet.
//
// k8s.io/apimachinery's UpgradeAwareHandler is unsuitable because it closes both connections as soon as either direction ends.
// The runtime closes right after the exit status, when a slow client may still have megabytes to receive, and a ping from the
// client would then truncate the output; see pipe.
func (h *streamHandler) tunnel(w http.ResponseWriter, r *http.Request, location string) error {
	target, err := parseLocation(location)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	timeout := h.o.Clock.AfterFunc(h.o.CallTimeout, cancel)
	upstream, err := h.upgrade(ctx, r, target)
	if !timeout.Stop() {
		return fmt.Errorf("%w: the runtime's streaming server did not respond within %s", errdefs.ErrUnavailable, h.o.CallTimeout)
	}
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
		clock: h.o.Clock, idle: h.o.StreamIdleTimeout, spdy: isSPDY(upstream.response),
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
	h.relay(ctx, p, r.URL.Path)
	return nil
}

// relay runs a pipe under Options.RunStream. The pipe continues when ctx is canceled, and only this call returns.
func (h *streamHandler) relay(ctx context.Context, p *pipe, path string) {
	done := make(chan struct{})
	h.o.RunStream(func(ctx context.Context) {
		defer close(done)
		reason := p.run(ctx)
		h.o.Logger.Debug("Stream ended", "path", path, "reason", reason)
	})
	select {
	case <-done:
	case <-ctx.Done():
	}
}

func isSPDY(response *http.Response) bool {
	return strings.HasPrefix(response.Header.Get("Upgrade"), "SPDY/")
}
