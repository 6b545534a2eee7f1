// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package link provides the transport between a node and its host. A Link dials one target and tracks the connection's state:
// whether it is up, since when, and the last error. A Connector is the host side of a reverse link, in which the host dials.
// Certificates holds the mTLS credentials of either side and reloads them when their files change. Packages sshdial and reverse
// implement the ssh:// and reverse:// schemes.
//
// To add a kind of link, add a scheme to ParseTarget and a dial function.
//
// # Congestion control
//
// Each end requests BBR for the data that it sends, and keeps the kernel's default if that is denied. The host process has CAP_NET_ADMIN.
// A node pod needs bbr in net.ipv4.tcp_allowed_congestion_control of its ordinary node. That list applies to all network namespaces and
// is read-only in a pod's, so securityContext.sysctls cannot set it. An SSH server, or a proxy that terminates TCP, uses its own algorithm.
//
// # Threats
//
//   - On the --listen port of a host, a reverse:// node or a pool, unauthenticated connections are limited and are dropped first.
//     Rejections are counted, and their logging is rate-limited. Hosts behind an ingress have its address, and share one client's limit.
//   - A join token has 192 random bits, and checking it costs less than the TLS handshake.
//   - A join line's curl pins a key that only the pool's pods have, so nothing on the path can alter the download, except for the ingress
//     with wss://. Anyone can download the binary, but downloads cause no API request. The line proves its token with a one-way digest,
//     whose reader can use up that token's budget, but cannot join.
//   - Each lane is authenticated like the link, and only the two processes that set up a tunnel can resume it.
//   - Tombolo creates private key files that only their owner can read, and warns about a key file that all users can access (pki.Exposed).
//
// # Concurrency
//
// All types are safe for concurrent use. Only sshdial and reverse start goroutines that outlive a call.
package link
