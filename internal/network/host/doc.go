// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host is the host's end of NetworkService. It installs the built-in pod network, applies the cluster state that the
// node sends, and connects the captured traffic to the tunnels.
//
// The kernel state and the DNS fallback outlive the process, so local Services and names keep working without it.
//
// The package must not talk to the Kubernetes API.
//
// # Failover to local backends
//
// If a Service has both local and remote backends, the host pings the node every second while pod traffic crosses the link, and for 10 s
// afterwards. Once a pong is 2 s late, new connections, retransmitted SYNs and all UDP flows get the local backends. On an idle link, the
// host pings only if the node's polls have stopped for 6 s. The first SYN or datagram starts the pings again, so it waits no longer than
// one that is sent just as a busy link is cut.
//
// # Sites
//
// The hosts of a site network use kernel VXLAN, which outlives every process. The routes to a peer always exist, and a flow's conntrack
// mark selects between them and capture, so a failed probe moves no established TCP connection. The host applies DNAT to a site network's
// backend on either path, so the node needs no state about the paths.
//
// The host probes each peer over VXLAN. The peer's kernel responds, so a peer whose host process is restarting stays reachable. While the
// probes fail, new connections and all UDP flows to that peer cross the link. While no host process runs, the paths do not change.
//
// The host retries a failed set-up at each repair. UDP port 8470 differs from the default VXLAN ports of flannel, Cilium and Calico, and a
// hostPort or NodePort 8470 gets only the other UDP traffic. VXLAN adds 50 bytes on an IPv4 LAN and 70 on an IPv6 LAN, so the router clamps
// the MSS of direct TCP connections.
//
// A direct connection that NetworkPolicy denies is refused. It is dropped instead if the destination's host does not know the source pod
// yet, so a new pod's first connection succeeds with a retransmission.
//
// # Repair of the routes
//
// The periodic repair lists table 8470 at most once per 10 ms and captured prefix, which is every five minutes with 30,000, and otherwise
// tests one of its routes. With the owner's CNI, the route to a former destination stays until such a list finds it unused.
//
// # Corner cases
//
//   - A connection through the host's own networks is reset when its destination becomes an endpoint of a headless Service, because the
//     host then captures the whole address.
//   - While the cluster DNS is unreachable, a name in a namespace that has Services gets SERVFAIL even if the host knows no such Service,
//     unless the namespace is also a top-level domain, such as dev.
//   - With --pod-to-pod, a host has one route for each pod if the cluster's CNI assigns addresses itself. While pods change more often than
//     once a second, a new one becomes reachable at its IP up to 1.5 s late. ClusterIPs are not delayed.
//   - While a site network's traffic falls back to the link, a pod cannot reach one backend at two addresses, such as two Services, from
//     the same source port at once. The second TCP connection is reset, and the second UDP flow gets no response.
//   - A hostNetwork pod sees the first address of the host's pod CIDR as the source of every connection from the cluster.
//   - A NodePort at the host's own addresses keeps the client's address, and reaches no hostNetwork pod.
//   - --block-metadata also covers the machine's other containers if the owner's CNI does not use the bridge plugin as its gateway.
//
// # Costs and consent in a site network
//
// Each peer costs a host one probe per second and one nftables rule per pod CIDR. Two hosts that report the same address use only the link.
// So do queries to the cluster DNS that the host cannot answer itself.
//
// Two hosts also use the link if only one of them enforces NetworkPolicy, because one side of each connection would be unchecked. A
// connected host sends no new Service connections to a disconnected peer's pods, because those are marked as not ready.
//
// A host without --site-cidr ends all direct traffic at startup. Until the node configures it again, the share of a Service's connections
// that belongs to the site network's backends fails. If the consent is only narrowed, by a smaller --site-cidr that still contains the
// host's address or by fewer capturedCIDRs, the excluded peers stay until then.
//
// If a peer that still has its node gives a deleted pod's address to a new pod, an offline host applies the old pod's rules to it. A host
// therefore cycles through its pod CIDR before it reuses an address.
//
// # Concurrency
//
// An Agent is safe for concurrent use. One mutex serializes all changes to the kernel; pod traffic never takes it.
package host
