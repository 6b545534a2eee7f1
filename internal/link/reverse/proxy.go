// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reverse

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	netproxy "golang.org/x/net/proxy"

	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
	"github.com/tombolo-dev/tombolo/internal/util/truststore"
)

// maxProxyResponse is the size limit of a proxy's response header, in bytes.
const maxProxyResponse = 64 << 10

// Dialer opens a TCP connection.
type Dialer func(ctx context.Context, address string) (net.Conn, error)

// proxyPorts has the default port of each supported scheme.
var proxyPorts = map[string]string{"http": "80", "https": "443", "socks5": "1080"}

// percentEscape matches a valid escape in a URL.
var percentEscape = regexp.MustCompile(`%[[:xdigit:]]{2}`)

// ParseProxy parses SCHEME://[user:password@]host[:port] with the scheme http, https or socks5. A SOCKS proxy always resolves the names,
// so socks5h becomes socks5. Errors are InvalidArgument and never contain the password. The caller adds the setting's name.
func ParseProxy(text string) (*url.URL, error) {
	invalid := func(why string) (*url.URL, error) {
		return nil, fmt.Errorf("%s: must be http://[user:password@]host:port, or the same with https:// or socks5://: %w",
			why, errdefs.ErrInvalidArgument)
	}
	scheme, rest, _ := strings.Cut(text, "://")
	if scheme = strings.ToLower(scheme); scheme == "socks5h" {
		scheme = "socks5"
	}
	at := strings.LastIndex(rest, "@")
	u, err := url.Parse(scheme + "://" + rest[at+1:])
	switch {
	case proxyPorts[scheme] == "":
		return invalid("unsupported scheme") // not quoted, because it is the password if the real scheme is missing
	case err != nil:
		return invalid("not a URL")
	case u.Hostname() == "":
		return invalid("no host")
	case u.Path != "" && u.Path != "/" || u.RawQuery != "" || u.Fragment != "":
		return invalid("unexpected path, query or fragment after the port")
	}
	if u.Port() == "" {
		u.Host = net.JoinHostPort(u.Hostname(), proxyPorts[scheme])
	}
	if n, err := strconv.ParseUint(u.Port(), 10, 16); err != nil || n == 0 {
		return invalid("the port is not from 1 to 65535")
	}
	if at > 0 {
		u.User = parseUser(rest[:at])
	}
	return u, nil
}

// parseUser decodes the valid escapes of user[:password]. Like curl, it keeps the characters that package url rejects, such as a lone %.
func parseUser(text string) *url.Userinfo {
	decode := func(escape string) string {
		decoded, _ := url.PathUnescape(escape)
		return decoded
	}
	user, password, _ := strings.Cut(text, ":")
	return url.UserPassword(percentEscape.ReplaceAllStringFunc(user, decode), percentEscape.ReplaceAllStringFunc(password, decode))
}

// Through returns a Dialer that tunnels through a proxy from ParseProxy. The machine's trust store verifies an https:// proxy.
func Through(proxy *url.URL, dial Dialer) Dialer {
	return func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, proxy.Host)
		if err != nil {
			return nil, fmt.Errorf("connecting to the proxy %s: %w", proxy.Host, err)
		}
		switch proxy.Scheme {
		case "socks5":
			err = tunnelSOCKS(ctx, conn, proxy, address)
		case "https":
			conn, err = tunnelTLS(ctx, conn, proxy, address)
		default:
			err = tunnel(ctx, conn, proxy, address)
		}
		if err != nil {
			_ = conn.Close()
			return nil, fmt.Errorf("opening a tunnel through the proxy %s to %s: %w", proxy.Host, address, err)
		}
		return conn, nil
	}
}

// tunnelTLS is tunnel inside TLS. It also returns the connection on failure.
func tunnelTLS(ctx context.Context, socket net.Conn, proxy *url.URL, address string) (net.Conn, error) {
	secured := tls.Client(socket, &tls.Config{MinVersion: tls.VersionTLS12, ServerName: proxy.Hostname(), RootCAs: truststore.Roots()})
	if err := secured.HandshakeContext(ctx); err != nil {
		return socket, fmt.Errorf("performing the TLS handshake with the proxy: %w: check that the proxy serves TLS, or else use http://, "+
			"and that its CA is in this machine's trust store", safetext.ShortError(err))
	}
	return lanes.Conn{Conn: secured, Socket: socket}, tunnel(ctx, secured, proxy, address)
}

// tunnelSOCKS performs the SOCKS5 handshake on conn.
func tunnelSOCKS(ctx context.Context, conn net.Conn, proxy *url.URL, address string) error {
	var auth *netproxy.Auth
	if proxy.User != nil {
		password, _ := proxy.User.Password()
		auth = &netproxy.Auth{User: proxy.User.Username(), Password: password}
	}
	socks, err := netproxy.SOCKS5("tcp", proxy.Host, auth, openConn{conn})
	if err != nil {
		return err
	}
	_, err = socks.(netproxy.ContextDialer).DialContext(ctx, "tcp", address) //nolint:errcheck // SOCKS5 returns a ContextDialer
	return err
}

// openConn is a dialer whose connection is already open.
type openConn struct{ conn net.Conn }

func (c openConn) Dial(string, string) (net.Conn, error) { return c.conn, nil }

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
