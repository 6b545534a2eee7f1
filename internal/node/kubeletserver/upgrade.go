// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/containerd/errdefs"
	"k8s.io/streaming/pkg/httpstream"
)

// maxRejectionBytes limits the response body that is relayed when the streaming server rejects an upgrade.
const maxRejectionBytes = 64 << 10

func requireUpgrade(r *http.Request) error {
	if httpstream.IsUpgradeRequest(r) {
		return nil
	}
	return statusErrorf(http.StatusBadRequest, "Upgrade request required")
}

// backend is a connection to the runtime's streaming server on which an upgrade request has been sent.
type backend struct {
	conn net.Conn
	// from reads the data that follows the response headers.
	from     io.Reader
	response *http.Response
	// detach keeps the connection open when the context of upgrade is canceled.
	detach func() bool
}

// upgrade dials the streaming server through the host, forwards the client's upgrade request and reads the response. Canceling
// ctx closes the connection, until backend.detach is called.
func (h *streamHandler) upgrade(ctx context.Context, r *http.Request, location *url.URL) (*backend, error) {
	conn, err := h.dial(ctx, location)
	if err != nil {
		return nil, fmt.Errorf("connecting to the runtime's streaming server: %w", err)
	}
	detach := context.AfterFunc(ctx, func() { _ = conn.Close() })
	out := upgradeRequest(ctx, r, location)
	buffered := bufio.NewReader(conn)
	err = out.Write(conn)
	var response *http.Response
	if err == nil {
		response, err = http.ReadResponse(buffered, out) //nolint:bodyclose // the body reads from conn, which is closed instead
	}
	if err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("%w: upgrading the connection to the runtime's streaming server: %w", errdefs.ErrUnavailable, err)
	}
	return &backend{conn: conn, from: unread(buffered, conn), response: response, detach: detach}, nil
}

func (h *streamHandler) dial(ctx context.Context, location *url.URL) (net.Conn, error) {
	conn, err := h.o.Streams.DialStreaming(ctx, location.Host)
	if err != nil || location.Scheme == "http" {
		return conn, err
	}
	secure := tls.Client(conn, &tls.Config{
		MinVersion: tls.VersionTLS12,
		NextProtos: []string{"http/1.1"},
		// The runtime's certificate is self-signed and cannot be verified. The peer is trusted because the link is mutually
		// authenticated and the host dials only its own runtime's streaming server.
		InsecureSkipVerify: true, //nolint:gosec // the authenticated link vouches for the peer
	})
	if err := secure.HandshakeContext(ctx); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return secure, nil
}

func parseLocation(location string) (*url.URL, error) {
	u, err := url.Parse(location)
	if err != nil {
		return nil, fmt.Errorf("parsing the runtime's streaming URL: %w", errors.Unwrap(err))
	}
	if u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.Port() == "" {
		return nil, fmt.Errorf("the runtime returned the streaming URL %q; it must be http(s)://host:port/path", u.Redacted())
	}
	return u, nil
}

// upgradeRequest builds the request for the streaming server. It copies only the headers needed for the upgrade, so that the
// client's credentials are not sent to the host.
func upgradeRequest(ctx context.Context, r *http.Request, location *url.URL) *http.Request {
	out := (&http.Request{
		Method: r.Method, URL: location, Host: location.Host, Header: http.Header{},
		Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
	}).WithContext(ctx)
	for name, values := range r.Header {
		switch {
		case name == "Connection", name == "Upgrade", name == "Origin", name == "User-Agent",
			name == httpstream.HeaderProtocolVersion, strings.HasPrefix(name, "Sec-Websocket-"):
			out.Header[name] = values
		}
	}
	return out
}

// relayRejection relays the response of a streaming server that rejected the upgrade.
func (b *backend) relayRejection(w http.ResponseWriter) error {
	defer func() { _ = b.conn.Close() }()
	if b.response.StatusCode < http.StatusBadRequest {
		return fmt.Errorf("the runtime's streaming server responded to an upgrade request with %q", b.response.Status)
	}
	body, err := io.ReadAll(io.LimitReader(b.response.Body, maxRejectionBytes))
	if err != nil {
		return fmt.Errorf("reading the error response of the runtime's streaming server: %w", err)
	}
	for _, name := range []string{"Content-Type", httpstream.HeaderAcceptedProtocolVersions, "Sec-Websocket-Version"} {
		if values := b.response.Header.Values(name); len(values) > 0 {
			w.Header()[name] = values
		}
	}
	w.WriteHeader(b.response.StatusCode)
	_, _ = w.Write(body)
	return nil
}

// unread returns a reader that yields the bytes left in buffered and then reads from conn.
func unread(buffered *bufio.Reader, conn io.Reader) io.Reader {
	n := buffered.Buffered()
	if n == 0 {
		return conn
	}
	head, _ := buffered.Peek(n)
	return io.MultiReader(bytes.NewReader(head), conn)
}
