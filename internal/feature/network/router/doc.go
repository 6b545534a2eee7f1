// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package router manages the kernel objects of the pod network and the cluster network, through netlink alone.
//
// The router is a network namespace between the pods and the host. A bind mount keeps it alive without any process.
//
//	pod ──veth──┐
//	pod ──veth──┤ router: source validation, DNAT to local backends, capture ├──veth tombolo0── host: masquerading, hostPort
//
// Captured destinations are local routes in the router, so their traffic never reaches the host's firewall or routing table.
// With the owner's bridge CNI, an ip rule on the host sends that traffic from the bridge into the router.
//
// In a site, the router also has a VXLAN interface with a route to each peer's pod CIDRs. A flow's conntrack mark records whether it takes
// that path or is captured.
//
// All state is in RunDir and disappears at reboot, together with the kernel objects that it describes.
//
// # Concurrency
//
// The CNI plugin and the host process call this package at the same time. A file lock in RunDir serializes their changes.
package router
