// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshlink

import (
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/protocol/endpoint"
)

const defaultPort = "22"

// Address identifies a user on an SSH server.
type Address struct {
	User string
	// Host is a DNS name or an IP address.
	Host string
	Port string
}

// ParseAddress parses user@host or user@host:port, with an IPv6 address in brackets. Errors are InvalidArgument.
func ParseAddress(text string) (Address, error) {
	invalid := func(why string) (Address, error) {
		return Address{}, fmt.Errorf("%q: %s: %w", text, why, errdefs.ErrInvalidArgument)
	}
	user, rest, ok := strings.CutLast(text, "@")
	if !ok {
		return invalid("use user@host or user@host:port")
	}
	a := Address{User: user, Port: defaultPort}
	switch {
	case strings.ContainsRune(a.User, ':'):
		// The text may contain a password, so the error does not quote it.
		return Address{}, fmt.Errorf("passwords are not supported: use user@host and authenticate with a key: %w", errdefs.ErrInvalidArgument)
	case !isUser(a.User):
		return invalid("invalid user name: use user@host or user@host:port")
	}
	a.Host = rest
	if literal := strings.TrimSuffix(strings.TrimPrefix(a.Host, "["), "]"); len(a.Host) == len(literal)+2 {
		a.Host = literal
	} else if strings.ContainsRune(a.Host, ':') {
		host, port, err := net.SplitHostPort(a.Host)
		if err != nil {
			return invalid("use user@host:port, and brackets around an IPv6 address")
		}
		n, err := strconv.ParseUint(port, 10, 16)
		if err != nil || n == 0 {
			return invalid("use a port from 1 to 65535, or omit it for 22")
		}
		a.Host, a.Port = host, strconv.FormatUint(n, 10)
	}
	if !endpoint.IsHost(a.Host) {
		return invalid("the host is neither a DNS name nor an IP address: use user@host or user@host:port")
	}
	return a, nil
}

// isUser reports whether text is a plausible user name: printable ASCII without spaces, slashes, quotes or a leading dash.
func isUser(text string) bool {
	for _, r := range text {
		if r <= ' ' || r > '~' || strings.ContainsRune(`/"'`, r) {
			return false
		}
	}
	return text != "" && text[0] != '-'
}

// HostPort returns the address to dial.
func (a Address) HostPort() string { return net.JoinHostPort(a.Host, a.Port) }

// String returns user@host:port.
func (a Address) String() string { return a.User + "@" + a.HostPort() }
