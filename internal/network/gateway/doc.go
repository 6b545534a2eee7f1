// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package gateway is "tombolo gateway": it captures an ordinary node's traffic to the pods on Tombolo hosts, and passes each flow to
// the node that holds its destination. kube-proxy has already chosen the backend, so the gateway knows nothing about Services.
//
// The gateway is an edge of package packets, and a router namespace without pods for the flows. Capturing in the node's own namespace would
// need no CAP_SYS_ADMIN, but TPROXY does not work behind a bridge with br_netfilter.
//
// # Objects on the node
//
//   - The TUN device tombolo-gw has a route to each claimed CIDR of the pool, and outlives the process. The gateway copies the packets of flows
//     between it and a second device in its namespace. Without TUN, tombolo-gw is a veth into that namespace, with link-local addresses,
//     and ends with the process. Release 0.11 deletes a link of that name, and refuses to start beside any other with such a route. The
//     IPv6 pool defaults to fd74:6f6d:626f::/48.
//   - The nftables table "inet tombolo-gw" keeps kube-proxy and the CNI from masquerading the clients, and clamps the MSS. It has no
//     effect without the interface. If other software removes the table or a route, the gateway restores it
//     within 15 s. Until then, clients on that node are masqueraded, or cannot reach pods on the hosts. The deletion of a route in
//     the local table starts that repair at once.
//   - A set in that table names the gateway's service account, until five minutes after its exit. A gateway with another service account
//     then exits without a change to the node, so a second Helm release cannot take it over while the first one's gateway restarts.
//   - A listener on 127.0.0.1:8474 (chart: gateway.metricsPort) serves probes and metrics.
//   - With --node-name, a listener on TCP port 8475 accepts the Tombolo nodes. If the port is taken, the gateway runs without it.
//
// The gateway needs CAP_MKNOD to create /dev/net/tun in its container, and without it all its connections are flows.
//
// # The last hop
//
// With --node-name, the gateway also connects pods on hosts to the pods on its node, from the client's address. It dials in its own
// namespace, so the packets pass the node's forward hook and its reverse path filter like those of any remote pod. Replies to the client's
// address follow its host's route, and the CNI filters the flow, which it would not do for the node's own sockets. The table keeps the CNI
// from masquerading these packets, on Linux 5.5 and later. As for any new pod, the CNI admits a client only once its IP is in its status.
// Over IPv6, path MTU discovery costs the first datagram that exceeds the pod's MTU.
//
// # Stopping
//
// The gateway drains its flows, and then looks for a DaemonSet with the name of its service account. If that exists, or the API server
// does not respond, the TUN device and the table stay. With a veth, that table drops the traffic to the pool until the next gateway runs,
// for at most five minutes, and clients on a node without a default route get ENETUNREACH between two gateways. The table also keeps port 8475 from refusing connections.
//
// # Threats
//
//   - Port 8475 is open on the ordinary node's own addresses, and requires TLS 1.3. The gateway accepts only a key that a Node publishes,
//     and limits each node's connections and flows. Both this port and a node's peer port count a message's elements before they decode it.
//   - With --preserve-source-ip, a gateway accepts only sources in the caller's pod CIDRs, and only its own node's pods as destinations. A
//     compromised ordinary node can still read all pods, and attract the hosts' flows by reporting their destination as a pod IP.
//   - A gateway's token is bound to its pod, and nodes review it repeatedly, so neither the token nor the connections outlive the pod. The
//     exceptions are an API outage, and a token that a compromised gateway bound to no pod. A node's own connection to a gateway is not
//     reviewed again, but the gateway can open no flow on it.
//   - A token that a Tombolo node receives is useless without the gateway's key, and the DaemonSet avoids Tombolo nodes. A node that no
//     chart installed can still remove its own labels, and then gets a gateway pod and its ServiceAccount.
//   - The DaemonSet lists the Helm release's nodes by name, because a node can change its own labels.
//
// # Concurrency
//
// Run owns all goroutines and waits for them.
package gateway
