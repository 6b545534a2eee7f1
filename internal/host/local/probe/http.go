// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package probe

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// maxRedirects matches the default of net/http.
const maxRedirects = 10

// tryHTTP runs an HTTP probe. It returns an error if the request is invalid or reading the body fails. As in the kubelet, the
// latter is not a probe failure: a healthy container may have a long response.
func tryHTTP(ctx context.Context, req *host.HTTPRequest, timeout time.Duration) (*host.ProbeResult, error) {
	request, err := newRequest(ctx, req)
	if err != nil {
		return nil, err
	}
	client, done := newClient(ctx, req.Scheme)
	defer done()
	client.Timeout = timeout // instead of a ctx deadline, to get the kubelet's timeout message
	resp, err := client.Do(request)
	if err != nil {
		return failure(err.Error()), nil
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxOutput))
	if err != nil {
		return nil, errors.New(clean(err.Error())) // drops the error class, since DeadlineExceeded would mean that the host timed out
	}
	switch code := resp.StatusCode; {
	case code < http.StatusOK || code >= http.StatusBadRequest:
		// Omit the body, which could expose to API users what only the host may reach.
		return failure(fmt.Sprintf("HTTP probe failed with statuscode: %d", code)), nil
	case code >= http.StatusMultipleChoices:
		return &host.ProbeResult{Outcome: host.ProbeWarning, Output: "Probe terminated redirects, Response body: " + string(body)}, nil
	default:
		return &host.ProbeResult{Outcome: host.ProbeSuccess, Output: string(body)}, nil
	}
}

// Hook sends the request of an HTTP lifecycle hook and reads the response until ctx is done. Any response is a success. If an HTTPS
// request reaches a plain HTTP server, Hook retries without TLS and credentials; fallback reports that the retry succeeded.
func Hook(ctx context.Context, req *host.HTTPRequest) (fallback bool, err error) {
	err = sendHook(ctx, req)
	if !errors.Is(err, http.ErrSchemeMismatch) {
		return false, err
	}
	plain := *req
	plain.Scheme = "http"
	plain.Headers = slices.DeleteFunc(slices.Clone(req.Headers), func(h host.Header) bool {
		return http.CanonicalHeaderKey(h.Name) == "Authorization"
	})
	if sendHook(ctx, &plain) != nil {
		return false, err
	}
	return true, nil
}

func sendHook(ctx context.Context, req *host.HTTPRequest) error {
	request, err := newRequest(ctx, req)
	if err != nil {
		return err
	}
	client, done := newClient(ctx, req.Scheme)
	defer done()
	resp, err := client.Do(request)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.ContentLength <= maxOutput { // includes -1, an unknown length
		// Wait for the body, because the handler may still be working while it responds.
		_, _ = io.Copy(io.Discard, io.LimitReader(resp.Body, maxOutput))
	}
	return ctx.Err()
}

// CheckHTTP validates the scheme, host and port of req.
func CheckHTTP(req *host.HTTPRequest) error {
	switch req.Scheme {
	case "http", "https", host.SchemeH2C:
		return checkTarget(req.Host, req.Port)
	}
	return fmt.Errorf("scheme %q must be http, https or %s: %w", req.Scheme, host.SchemeH2C, errdefs.ErrInvalidArgument)
}

func newRequest(ctx context.Context, req *host.HTTPRequest) (*http.Request, error) {
	target, err := url.Parse(req.Path)
	if err != nil {
		target = &url.URL{Path: req.Path} // like the kubelet, send an unparsable path anyway
	}
	target.Scheme, target.Host = req.Scheme, address(req.Host, req.Port)
	if req.Scheme == host.SchemeH2C {
		target.Scheme = "http"
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target.String(), nil)
	if err != nil {
		return nil, fmt.Errorf("creating a request for path %q: %w: %w", req.Path, err, errdefs.ErrInvalidArgument)
	}
	for _, header := range req.Headers {
		request.Header.Add(header.Name, header.Value)
	}
	if request.Header.Get("Accept") == "" {
		request.Header.Del("Accept")
	}
	request.Host = request.Header.Get("Host") // if empty, net/http uses the URL's host
	return request, nil
}

// newClient returns a single-use client without a proxy or keep-alives. done closes its remaining connections.
func newClient(ctx context.Context, scheme string) (client *http.Client, done func()) {
	// http.Transport would continue a dial after its request is canceled, for reuse by a later request, so the dial ignores its context.
	inUse, closeAll := context.WithCancel(context.WithoutCancel(ctx))
	dial := func(_ context.Context, network, address string) (net.Conn, error) {
		conn, err := newDialer().DialContext(inUse, network, address)
		if err == nil {
			context.AfterFunc(inUse, func() { _ = conn.Close() }) // it may already be closed
		}
		return conn, err
	}
	transport := &http.Transport{
		DialContext:        dial,
		TLSClientConfig:    insecureTLSConfig(),
		DisableKeepAlives:  true,
		DisableCompression: true, // omits the Accept-Encoding header
		ForceAttemptHTTP2:  true, // negotiates HTTP/2 over TLS, as the kubelet does

		MaxResponseHeaderBytes: maxResponsePart,
	}
	if scheme == host.SchemeH2C {
		transport.Protocols = new(http.Protocols)
		transport.Protocols.SetUnencryptedHTTP2(true)
	}
	return &http.Client{Transport: transport, CheckRedirect: checkRedirect}, func() {
		transport.CloseIdleConnections()
		closeAll()
	}
}

// insecureTLSConfig skips certificate verification, as the kubelet does: pods have no certificates for their IP addresses.
func insecureTLSConfig() *tls.Config {
	return &tls.Config{InsecureSkipVerify: true} //nolint:gosec // probes and hooks do not authenticate the server
}

// checkRedirect follows redirects to the same hostname. A redirect to another host is returned as the response.
func checkRedirect(next *http.Request, via []*http.Request) error {
	switch {
	case next.URL.Hostname() != via[0].URL.Hostname():
		return http.ErrUseLastResponse
	case len(via) >= maxRedirects:
		return fmt.Errorf("stopped after %d redirects", maxRedirects)
	}
	return nil
}
