// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package linkmark holds the packet mark by which a host keeps its link out of the cluster network, which depends on that link.
package linkmark

// Bit is set in the SO_MARK of the sockets that a link dials, including those of its DNS queries. Calico, kube-proxy, Istio, Tailscale
// and the CNI's own plugins use other bits.
const Bit = 0x40
