// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"net"
	"net/url"
	"strconv"

	"github.com/tombolo-dev/tombolo/link/sshlink"
)

// isListenAddress reports whether text is [address]:port. Port 0 lets the kernel choose a port.
func isListenAddress(text string) bool {
	host, port, err := net.SplitHostPort(text)
	if err != nil || host != "" && !sshlink.IsHost(host) {
		return false
	}
	_, err = strconv.ParseUint(port, 10, 16)
	return err == nil
}

// isWebAddress reports whether text is an http or https URL with a host and a valid port.
func isWebAddress(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Hostname() != "" && (u.Scheme == "http" || u.Scheme == "https") && sshlink.IsPort(cmp.Or(u.Port(), "80"))
}
