// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package wss

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/tombolo-dev/tombolo/internal/protocol/endpoint"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// Trust is how a client verifies the ingress.
type Trust struct {
	// Roots are the CAs, or nil for the machine's trust store.
	Roots *x509.CertPool
	// AnyDate accepts a chain that is or was valid at some time, so that a wrong clock cannot keep a host from its pool. It suits a client
	// that authenticates the node inside the WebSocket without a clock.
	AnyDate bool
}

// Client performs the outer TLS handshake and the upgrade on socket, which is connected to e. It closes socket on failure. Errors name
// the remedy.
func Client(ctx context.Context, socket net.Conn, e endpoint.Endpoint, trust Trust) (net.Conn, error) {
	stop := context.AfterFunc(ctx, func() { _ = socket.Close() })
	ws, err := upgrade(ctx, socket, e, trust)
	if !stop() {
		return nil, fmt.Errorf("waiting for the ingress to open a WebSocket: %w", ctx.Err())
	}
	if err != nil {
		_ = socket.Close()
		return nil, err
	}
	return &conn{Conn: socket, ws: ws}, nil
}

func upgrade(ctx context.Context, socket net.Conn, e endpoint.Endpoint, trust Trust) (*websocket.Conn, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: e.Host, RootCAs: trust.Roots, NextProtos: []string{"http/1.1"}}
	if trust.AnyDate {
		config.InsecureSkipVerify = true //nolint:gosec // VerifyConnection verifies the chain and the name
		config.VerifyConnection = func(state tls.ConnectionState) error {
			return verifyAtAnyDate(state.PeerCertificates, e.Host, trust.Roots)
		}
	}
	secured := tls.Client(socket, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		return nil, fmt.Errorf("performing the TLS handshake with the ingress: %w: %s", safetext.ShortError(err), explainTLS(err, e))
	}
	outer := &carrier{Conn: secured}
	dialer := websocket.Dialer{
		NetDialTLSContext: func(context.Context, string, string) (net.Conn, error) { return outer, nil },
		WriteBufferSize:   frameSize,
	}
	// The final slash avoids the redirect with which nginx completes the path of a location.
	ws, response, err := dialer.DialContext(ctx, e.String()+"/", http.Header{"User-Agent": {"tombolo"}}) //nolint:bodyclose // the library buffers the body
	switch {
	case errors.Is(err, websocket.ErrBadHandshake) && response != nil:
		return nil, fmt.Errorf("the server returned %q instead of opening a WebSocket: %s", safetext.Short(response.Status), explainStatus(response))
	case err != nil:
		return nil, fmt.Errorf("opening a WebSocket: %w: check that the ingress and every proxy allow WebSocket", safetext.ShortError(err))
	}
	outer.upgraded.Store(true)
	return ws, nil
}

// verifyAtAnyDate verifies a server's chain, which is not empty, now or else at either end of its leaf's validity.
func verifyAtAnyDate(chain []*x509.Certificate, name string, roots *x509.CertPool) (err error) {
	options := x509.VerifyOptions{DNSName: name, Roots: roots, Intermediates: x509.NewCertPool()}
	for _, cert := range chain[1:] {
		options.Intermediates.AddCert(cert)
	}
	for _, options.CurrentTime = range []time.Time{{}, chain[0].NotAfter, chain[0].NotBefore} {
		if _, err = chain[0].Verify(options); err == nil {
			return nil
		}
	}
	return err
}

// explainTLS returns the remedy for a failure of the outer TLS handshake.
func explainTLS(err error, e endpoint.Endpoint) string {
	switch {
	case errors.As(err, &x509.UnknownAuthorityError{}):
		return "add the CA of the ingress or of the inspecting proxy to this machine's trust store, or set SSL_CERT_FILE to a file with that CA"
	case errors.As(err, &x509.HostnameError{}):
		return "check the endpoint's host name, and that the route's TLS Secret has a certificate for it"
	case notYetValid(err):
		return "set this machine's clock, for example with timedatectl set-ntp true: the route's certificate is not valid yet by that clock"
	case errors.As(err, &x509.CertificateInvalidError{}):
		return "renew the route's certificate, or correct this machine's clock"
	case errors.As(err, &tls.RecordHeaderError{}):
		return "the port does not serve TLS; use the HTTPS port of the ingress"
	case errors.Is(err, io.EOF):
		return "check that the ingress serves HTTPS for " + e.Host
	}
	return "check that the ingress serves HTTPS for " + e.Host + "; without an ingress, use the endpoint " + e.Address()
}

// notYetValid reports whether err rejects a certificate whose validity has not started. crypto/x509 gives that the reason Expired too.
func notYetValid(err error) bool {
	invalid, ok := errors.AsType[x509.CertificateInvalidError](err)
	return ok && invalid.Reason == x509.Expired && strings.Contains(invalid.Detail, " is before ")
}

// explainStatus returns the cause of a failed upgrade, and the remedy.
func explainStatus(response *http.Response) string {
	switch code := response.StatusCode; {
	case code/100 == 3:
		return fmt.Sprintf("it redirects to %q, and a host follows no redirect; use the final address as the endpoint, or exempt the route from redirects and logins",
			safetext.Short(response.Header.Get("Location")))
	case code == http.StatusUnauthorized, code == http.StatusForbidden, code == http.StatusProxyAuthRequired:
		return "the ingress, a firewall or a proxy denies the request; allow WebSocket for this host, and exempt the route from authentication"
	case code == http.StatusNotFound:
		return "no route matches; check the endpoint's host name and path against the Ingress or HTTPRoute"
	case code == http.StatusTooManyRequests:
		return "the ingress or a proxy limits the rate of requests; raise that limit if this persists"
	case code/100 == 5:
		return "the ingress cannot reach its backend; check that the Tombolo pods are Ready and as new as this host, that NetworkPolicy admits the ingress, and that the backend protocol is HTTP"
	}
	return "the upgrade did not reach Tombolo; enable WebSocket in the ingress and in every proxy, and check the endpoint's path"
}
