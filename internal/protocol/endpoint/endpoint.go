// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package endpoint

import (
	"fmt"
	"net"
	"net/netip"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/util/validation"
)

const (
	webSocketScheme = "wss://"
	webSocketPort   = "443"
)

var (
	// dottedQuad matches text that is shaped like an IPv4 address, valid or not.
	dottedQuad = regexp.MustCompile(`^\d+\.\d+\.\d+\.\d+$`)
	// zoneName restricts an IPv6 zone to the unreserved characters of RFC 3986. Package netip accepts any bytes, even delimiters.
	zoneName = regexp.MustCompile(`^[\w.~-]*$`)
	// pathSyntax allows only characters that need no escaping in a URL, a shell or a systemd unit.
	pathSyntax = regexp.MustCompile(`^(/[\w.~-]+)*$`)
)

// Endpoint is the address of a node or a pool.
type Endpoint struct {
	// WebSocket is true for wss://, where an ingress terminates an outer TLS connection.
	WebSocket bool
	// Host is a DNS name, or an IP address without brackets.
	Host string
	// Port is never empty. It defaults to 443 for wss://.
	Port string
	// Path is empty, or starts with a slash and does not end with one. Only wss:// has a path.
	Path string
}

// Parse parses HOST:PORT or wss://HOST[:PORT][/PATH]. Errors are InvalidArgument and start with the quoted text.
func Parse(text string) (Endpoint, error) {
	invalid := func(why string) (Endpoint, error) {
		return Endpoint{}, fmt.Errorf("%q: %s: %w", text, why, errdefs.ErrInvalidArgument)
	}
	rest, webSocket := strings.CutPrefix(text, webSocketScheme)
	if !webSocket {
		if strings.Contains(text, "://") {
			return invalid("must be the node's host:port, or wss://host[:port][/path] behind an ingress; no other scheme is supported")
		}
		host, port, err := net.SplitHostPort(text)
		if err != nil || !IsHost(host) || !IsPort(port) {
			return invalid("must be the node's host:port, with a port from 1 to 65535")
		}
		return Endpoint{Host: host, Port: port}, nil
	}
	authority, _, _ := strings.Cut(rest, "/")
	e := Endpoint{WebSocket: true, Path: strings.TrimSuffix(rest[len(authority):], "/")}
	var err error
	if e.Host, e.Port, err = net.SplitHostPort(authority); err != nil {
		e.Host, e.Port, err = net.SplitHostPort(authority + ":" + webSocketPort)
	}
	switch {
	case err != nil || !IsHost(e.Host) || strings.Contains(e.Host, "%") || !IsPort(e.Port):
		return invalid("must be wss://host[:port][/path], with a DNS name or an IP address, and a port from 1 to 65535")
	case !pathSyntax.MatchString(e.Path) || e.Path != "" && path.Clean(e.Path) != e.Path:
		return invalid("the path must consist of segments of letters, digits and the characters . _ ~ -, without a query")
	}
	return e, nil
}

// Address returns the host:port to dial.
func (e Endpoint) Address() string { return net.JoinHostPort(e.Host, e.Port) }

// String returns the shortest text that Parse turns into e.
func (e Endpoint) String() string {
	if !e.WebSocket {
		return e.Address()
	}
	return webSocketScheme + e.authority() + e.Path
}

// URL returns the base URL of the endpoint's downloads: https://HOST[:PORT][/PATH], without a final slash.
func (e Endpoint) URL() string {
	return "https://" + strings.Replace(e.authority(), "%", "%25", 1) + e.Path
}

// authority omits the default port, as a Host header does.
func (e Endpoint) authority() string { return strings.TrimSuffix(e.Address(), ":"+webSocketPort) }

// IsHost reports whether text is an IP address or a DNS name. An IPv6 address may have a zone, as in fe80::1%eth0. A name is
// case-insensitive and may end with a dot.
func IsHost(text string) bool {
	if addr, err := netip.ParseAddr(text); err == nil {
		return zoneName.MatchString(addr.Zone())
	}
	if dottedQuad.MatchString(text) {
		return false // a malformed IPv4 address, not a DNS name
	}
	return len(validation.IsDNS1123Subdomain(strings.ToLower(strings.TrimSuffix(text, ".")))) == 0
}

// IsPort reports whether text is a port number from 1 to 65535.
func IsPort(text string) bool {
	n, err := strconv.ParseUint(text, 10, 16)
	return err == nil && n > 0
}
