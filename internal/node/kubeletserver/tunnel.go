// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/containerd/errdefs"
	"k8s.io/streaming/pkg/httpstream"
)

// tunnel proxies the client's connection to the streaming server at location and returns when the stream ends. If it returns an
// error, no response has been written yet. via is nil if the runtime speaks the client's protocol.
//
// k8s.io/apimachinery's UpgradeAwareHandler is unsuitable because it closes both connections as soon as either direction ends.
// The runtime closes right after the exit status, when a slow client may still have megabytes to receive, and a ping from the
// client would then truncate the output; see pipe.
func (h *streamHandler) tunnel(w http.ResponseWriter, r *http.Request, location string, via *translation) error {
	target, err := parseLocation(location)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	timeout := h.o.Clock.AfterFunc(h.o.CallTimeout, cancel)
	upstream, err := h.upgrade(ctx, via.runtimeRequest(r), target)
	if !timeout.Stop() {
		return fmt.Errorf("%w: the runtime's streaming server did not respond within %s", errdefs.ErrUnavailable, h.o.CallTimeout)
	}
	if err != nil {
		return err
	}
	if upstream.response.StatusCode != http.StatusSwitchingProtocols {
		return upstream.relayRejection(w)
	}
	if via != nil && !speaksSPDY(upstream.response, via.runtimeProtocol) {
		return fmt.Errorf("the runtime's streaming server did not upgrade to SPDY with the protocol %s", via.runtimeProtocol)
	}
	client, err := acceptClient(w, r, upstream.response, via)
	if err != nil {
		h.o.Logger.Debug("Failed to upgrade the client's connection", "path", r.URL.Path, "err", err)
		return nil
	}
	p := &pipe{
		client: client, backend: upstream.conn, fromBackend: upstream.from,
		clock: h.o.Clock, idle: h.o.StreamIdleTimeout, spdy: isSPDY(upstream.response),
	}
	if expectsExitStatus(upstream.response) {
		// A WebSocket client notices a lost connection by itself, and may parse each message of the status on its own.
		p.exitStatus = &exitStatusWriter{client: (*clientWriter)(p), startsStatus: via == nil}
	}
	upstream.detach()
	h.relay(ctx, p, r.URL.Path)
	return nil
}

// acceptClient completes the client's upgrade, after the runtime has sent its response. If that fails, a client that is still connected
// has received the reason.
func acceptClient(w http.ResponseWriter, r *http.Request, response *http.Response, via *translation) (clientConn, error) {
	if via != nil {
		conn, err := acceptWebSocket(w, r, via.clientProtocol)
		if err != nil {
			return nil, err
		}
		return via.adapt(conn), nil
	}
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		writeText(w, http.StatusInternalServerError, fmt.Sprintf("hijacking the client connection: %v", err))
		return nil, err
	}
	response.Body = nil
	if err := response.Write(conn); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return plainClient{Conn: conn, input: unread(buffered.Reader, conn)}, nil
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

func speaksSPDY(response *http.Response, protocol string) bool {
	return isSPDY(response) && response.Header.Get(httpstream.HeaderProtocolVersion) == protocol
}
