// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package router manages the kernel objects of the pod network and the cluster network, through netlink alone.
//
// The router is a network namespace between the pods and the host. A bind mount keeps it alive without any process.
//
//	pod ──veth──┐
//	pod ──veth──┤ router: source validation, DNAT to local backends, capture ├──veth tombolo0── host: masquerading, hostPort
//
// Captured destinations are local routes in the router, so their traffic never reaches the host's firewall or routing table, even while no
// host process runs, and the link cannot be captured by its own rules. The router captures a flow by its conntrack mark. The first packet
// decides, so a flow outlives the destination that admitted it. With the owner's bridge CNI, an ip rule on the host sends the captured
// traffic from the bridge into the router. An address in --egress-cidrs then cannot itself connect to the pods, because their replies to it
// go to the cluster.
//
// A connection of package packets has markPackets instead, which leads it to the router's TUN device. The rules that set and use that mark
// are in tables that release 0.11 replaces, so a rollback ends their effect.
//
// In a site network, the router also has a VXLAN interface with a route to each peer's pod CIDRs. A flow's conntrack mark records whether
// it takes that path or is captured.
//
// The state in RunDir disappears at reboot, together with the kernel objects that it describes.
//
// # Objects on a host
//
// The built-in pod network consists of these objects, some of which other packages install:
//
//   - 00-tombolo.conflist in containerd's conf_dir is the CNI configuration. The plugin is "tombolo" in its bin_dirs, with the symlink
//     "loopback" if that plugin is missing.
//   - /run/tombolo has the router's network namespace, and the address and DNS records.
//   - The veth tombolo0 connects the router to the host, with routes in the tables main and local.
//   - The nftables table "inet tombolo" does masquerading, hostPort and MSS clamping. Even without peers, a host drops a pod's packets that
//     have the UDP port and the VNI of a site network (both 8470).
//   - The table "inet tombolo-ports" leads ports of the host into the router. It exists only with --host-node-ports, --host-network-routes,
//     or the owner's CNI and the cluster network. The last two also add ip rules and routing table 8470. Neither applies to a packet
//     with linkmark.Bit from the host itself.
//   - The file site-addresses in the root directory reserves each pod's address for as long as the pod has a directory. It is written only
//     when a pod gets a new address.
//   - The table "inet tombolo-site" and a VXLAN socket on UDP port 8470 exist only while the host has peers in a site network.
//   - Two rules with the comment "tombolo" are in iptables' filter table if its FORWARD chain denies by default.
//   - With --network-policy, the file network-policy in the root directory keeps pod traffic blocked after a reboot until the rules arrive.
//   - With --block-metadata, the table "inet tombolo-metadata-HASH" exists on any pod network. HASH identifies the root directory.
//
// These sysctls below "net." are set:
//
//   - ipv4.ip_forward and ipv6.conf.all.forwarding are 1 for each IP family of the pods, as with the bridge plugin.
//   - ipv4.conf.NAME.forwarding is 1 for default, tombolo0, the owner's CNI bridge and each interface with a default route.
//   - ipv6.conf.NAME.accept_ra changes from 1 to 2 when Tombolo enables IPv6 forwarding.
//   - tombolo0 has rp_filter=2, route_localnet=1, IPv6 enabled, and no redirects, router advertisements or duplicate address detection.
//
// The router has its own conntrack timeouts, which are at least those of a node with kube-proxy: 120 s for UDP, 180 s for a UDP stream, 24
// hours for an established TCP connection and one hour in CLOSE_WAIT. The gateway has the same if the kernel has
// CONFIG_NF_CONNTRACK_TIMEOUT. The host's own timeouts, of which the installer raises one, also apply to traffic to the internet and to a
// hostPort.
//
// The host cannot reach a hostPort at 127.0.0.1 if an ingress policy selects the pod, because that connection is masqueraded.
//
// # Firewalls and policy routing
//
// The package follows a pod's packets through every chain on the forward hook, including jumps, in nftables and in both backends of
// iptables. It moves its two rules when other software inserts a denial before them or appends a specific one after them. If the final
// denial is in a chain of the owner's that also has specific denials, the rules go into that chain. If INPUT or OUTPUT uses that chain too,
// the Node gets the event ForwardingBlocked instead.
//
// A host's routes to its pod CIDRs, and a gateway's to the pool, have a copy in the local table, which the kernel consults before other
// software's ip rules. "ip route show table local proto 84" lists the copies. Tombolo's own ip rules have priority 8470, or stand just
// ahead of the first rule of other software.
//
// Tombolo cannot get ahead of a rule with priority 0, which can therefore override its own. The host's owner must give that rule a higher
// number.
//
// Table 8470 and the router's local table can have a route for each pod of the cluster. An nftables set cannot replace the first, because
// the kernel chooses a socket's source address from its route before any rule sees a packet. Ensure reads neither table: the kernel filters
// each dump by table, and a table that no ip rule or VRF uses counts as empty.
//
// # Kernel modules
//
// CheckKernel probes each module that a feature can need, including those that only a later Service or NetworkPolicy uses. A new nftables
// expression must be a part of nf_tables itself, or get a probe and a line in deploy/kernel/tombolo.config. The modules for bandwidth
// limits have no probe, because loading ifb creates interfaces on the host; the pod's error names them.
//
// Outside a site network, nft_fib_inet is optional. Without it, the rules list the host's addresses, so a hostPort works at a new address
// only after the next repair. Outside a site network and without UDP hostPorts, nf_conntrack_netlink is optional too. Without it, stale
// conntrack entries stay until they time out.
//
// A UDP client that keeps sending then stays with a Service's endpoint after its removal, so a host with the cluster network should have
// that module.
//
// # Concurrency
//
// The CNI plugin and the host process call this package at the same time. A file lock in RunDir serializes their changes.
package router
