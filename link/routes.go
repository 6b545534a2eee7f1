// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"net/url"
	"time"

	"github.com/tombolo-dev/tombolo/link/join"
)

// fallbackTimeout bounds an attempt on a route other than the preferred one. A former address that drops packets thus delays the next
// attempt no longer than the backoff may.
const fallbackTimeout = 10 * time.Second

// fallbackLimit shortens fallbackTimeout early in an outage. The likely cause is then a restart of the node, whose return a fallback that
// drops packets must not hide for long.
func fallbackLimit(outage time.Duration) time.Duration {
	return min(max(outage/2, time.Second), fallbackTimeout)
}

// A Route is a way to reach a node. Its fields are those of ConnectorOptions.
type Route struct {
	Address string
	Proxy   *url.URL
}

// A Router provides a Connector with several routes to the same node.
type Router interface {
	// Routes returns the preferred route, and then the fallbacks. Each time the first one fails, the Connector tries the next fallback.
	Routes() []Route
	// Connected is called when the node has accepted the host on a route.
	Connected(Route)
}

// dialer is a route that is ready to be dialed.
type dialer struct {
	Route
	serverName string
	dial       join.Dial
	timeout    time.Duration
}

func newDialer(route Route, timeout time.Duration) (*dialer, error) {
	serverName, dial, err := nodeDialer(route.Address, route.Proxy)
	return &dialer{Route: route, serverName: serverName, dial: dial, timeout: timeout}, err
}

// roundDialers returns what to dial, without a backoff in between, after a number of failed rounds. It skips invalid routes.
func roundDialers(routes []Route, failedRounds int) []*dialer {
	var valid []*dialer
	for _, route := range routes {
		if d, err := newDialer(route, fallbackTimeout); err == nil {
			valid = append(valid, d)
		}
	}
	if len(valid) == 0 {
		return nil
	}
	preferred, fallbacks := valid[0], valid[1:]
	preferred.timeout = attemptTimeout
	if len(fallbacks) == 0 {
		return valid
	}
	return []*dialer{preferred, fallbacks[failedRounds%len(fallbacks)]}
}
