// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package peer carries flows from gateways and other nodes to the node that owns their destination.
//
// Each process generates a TLS key at startup. A node publishes the key's fingerprint, its pod CIDRs and its address in an annotation
// of its Node, which no other node can write. Callers pin that key, and a node recognizes other nodes by theirs. A gateway has no Node:
// it presents a service account token whose audience names its key, so a node cannot replay the token to another node.
// A node reviews the token again while the gateway is connected, so deleting the gateway's pod closes its connections.
//
// # Gateway tokens
//
// In a pod, a gateway binds its token to the pod, which it identifies with a SelfSubjectReview. It renews the token every 2.4 hours, and
// presents each new one to the nodes. A node reviews the token of each connected gateway once per minute, or less often if more than 30
// gateways are connected.
//
//   - If the gateway's pod or ServiceAccount is deleted, the node closes its connections after two rejections that are 30 s apart. The API
//     server's token cache adds up to 10 s.
//   - While the API server is unreachable, the node accepts the same key again for an hour after its last connection.
//   - If a token that is bound to no pod expires, as that of an older gateway does, its connections stay open without further reviews. A
//     new connection needs a valid token.
//
// TokenReviews are limited per source, so that invalid tokens cannot lock out a gateway: 0.2 per second with a burst of 10 for one address,
// 5 with a burst of 128 for one IPv4 /24 or IPv6 /64, and 20 with a burst of 256 for all callers.
//
// # The flow budget
//
// docs/network.md has the limits on flows. These limits apply besides:
//
//   - A source address gets at most seven eighths of the flows that the others have left.
//   - At most 576 TCP and 192 UDP flows wait for a node that does not respond. Further ones are dropped.
//   - TCP flows share 16 MiB of buffers, plus 16 KiB per flow, and UDP flows share 4 MiB. One source gets half.
//   - At most 512 TCP and 128 UDP flows hold data without making progress. Further TCP flows are reset, and further UDP flows drop
//     datagrams.
//
// # Concurrency
//
// A Directory is immutable. Client and Server are safe for concurrent use, and own their goroutines.
package peer
