// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package gateway is "tombolo gateway": it captures an ordinary node's traffic to the pods on Tombolo hosts, and passes each flow to
// the node that holds its destination. kube-proxy has already chosen the backend, so the gateway knows nothing about Services.
//
// # Objects on the node
//
//   - The veth tombolo-gw, with link-local addresses and routes to each CIDR of the pool, leads traffic into the gateway's own network
//     namespace. The IPv6 pool defaults to fd74:6f6d:626f::/48.
//   - The nftables table "inet tombolo-gw" keeps kube-proxy and the CNI from masquerading the clients, and clamps the MSS. After SIGKILL
//     only this table stays, and it has no effect without the veth.
//   - A listener on 127.0.0.1:8474 (chart: gateway.metricsPort) serves probes and metrics.
//
// If a pod's host does not respond, the gateway drops the client's SYN and deletes its conntrack entry, so that kube-proxy can select
// another endpoint for the retransmission.
//
// # Stopping
//
// The gateway drains its flows, and then looks for a DaemonSet with the name of its service account. If that exists, or the API server
// does not respond, the table stays and drops the traffic to the pool until the next gateway runs, for at most five minutes. A node
// that the DaemonSet no longer selects keeps that table, without effect. On a node without a default route, clients get
// ENETUNREACH between two gateways.
//
// # Concurrency
//
// Run owns all goroutines and waits for them.
package gateway
