// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package wss carries a host's connection in binary WebSocket messages, which ingresses, CDNs and inspecting proxies pass on. The
// ingress terminates the outer TLS connection, so the host speaks HTTPS and the node plain HTTP.
//
// The outer layer authenticates neither end of the link: the mTLS inside does. No HTTP header, such as X-Forwarded-For, is trusted.
// The package sends no pings, because the link's own, every ten seconds, keep the idle timeouts of proxies from expiring.
//
// # Concurrency
//
// The connections are safe for concurrent use. A listener runs an HTTP server, which Close stops.
package wss
