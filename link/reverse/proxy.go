// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reverse

import (
	"bufio"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/link/safetext"
)

// maxProxyResponse is the size limit of a proxy's response header, in bytes.
const maxProxyResponse = 64 << 10

// Dialer opens a TCP connection.
type Dialer func(ctx context.Context, address string) (net.Conn, error)

// ParseProxy parses http://[user:password@]host:port. Errors are InvalidArgument and never contain the password.
func ParseProxy(text string) (*url.URL, error) {
	invalid := func(why string) (*url.URL, error) {
		return nil, fmt.Errorf("proxy: %s: must be http://host:port or http://user:password@host:port: %w", why, errdefs.ErrInvalidArgument)
	}
	u, err := url.Parse(text)
	switch {
	case err != nil:
		return invalid("not a URL")
	case u.Scheme != "http":
		return invalid(fmt.Sprintf("unsupported scheme %q", u.Scheme))
	case u.Hostname() == "":
		return invalid("no host")
	case u.Path != "" && u.Path != "/" || u.RawQuery != "" || u.Fragment != "":
		return invalid("unexpected path, query or fragment after the port")
	}
	if u.Port() == "" {
		u.Host = net.JoinHostPort(u.Hostname(), "80")
	}
	if n, err := strconv.ParseUint(u.Port(), 10, 16); err != nil || n == 0 {
		return invalid("the port is not from 1 to 65535")
	}
	return u, nil
}

// Through returns a Dialer that tunnels through a proxy with HTTP CONNECT.
func Through(proxy *url.URL, dial Dialer) Dialer {
	return func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, proxy.Host)
		if err != nil {
			return nil, fmt.Errorf("connecting to the proxy %s: %w", proxy.Host, err)
		}
		if err := tunnel(ctx, conn, proxy, address); err != nil {
			_ = conn.Close()
			return nil, fmt.Errorf("opening a tunnel through the proxy %s to %s: %w", proxy.Host, address, err)
		}
		return conn, nil
	}
}

// proxyAuthError describes a proxy authentication failure and its remedy.
func proxyAuthError(user *url.Userinfo, status int) error {
	if user == nil {
		return fmt.Errorf("the proxy requires authentication (%d): use http://user:password@host:port", status)
	}
	return fmt.Errorf("the proxy rejected the credentials of user %q (%d): check http://user:password@host:port", safetext.Short(user.Username()), status)
}

// tunnel sends a CONNECT request on conn and reads the response.
func tunnel(ctx context.Context, conn net.Conn, proxy *url.URL, address string) error {
	// A deadline in the past interrupts pending I/O.
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	defer stop()
	request := &http.Request{
		Method: http.MethodConnect,
		URL:    &url.URL{Opaque: address},
		Host:   address,
		Header: http.Header{"User-Agent": {"tombolo"}},
	}
	if proxy.User != nil {
		password, _ := proxy.User.Password()
		request.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(proxy.User.Username()+":"+password)))
	}
	if err := request.Write(conn); err != nil {
		return errors.Join(ctx.Err(), err)
	}
	reader := bufio.NewReader(io.LimitReader(conn, maxProxyResponse))
	response, err := http.ReadResponse(reader, request) //nolint:bodyclose // a CONNECT response has no body; draining it would block
	if err != nil {
		return errors.Join(ctx.Err(), fmt.Errorf("invalid HTTP response from the proxy: %s", safetext.Short(err.Error())))
	}
	switch {
	case response.StatusCode == http.StatusProxyAuthRequired, response.StatusCode == http.StatusUnauthorized: // some proxies return 401 for a wrong password
		return proxyAuthError(proxy.User, response.StatusCode)
	case response.StatusCode/100 != 2:
		return fmt.Errorf("the proxy returned %q: check that it allows CONNECT to that port", safetext.Short(response.Status))
	case reader.Buffered() > 0:
		return errors.New("the proxy sent unexpected data after its response")
	case !stop():
		return ctx.Err()
	}
	return nil
}
