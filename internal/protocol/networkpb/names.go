// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"net/netip"
	"strings"
)

const (
	// LabelPodCIDR marks the Lease with which a node claims a block. The annotation of the same name holds the block.
	LabelPodCIDR = "tombolo.dev/pod-cidr"
	// AnnotationPeer holds a Node's peer.Record.
	AnnotationPeer = "tombolo.dev/peer"
)

// LeaseName returns the name of the Lease that claims a block.
func LeaseName(block netip.Prefix) string {
	return "tombolo-pod-cidr-" + strings.Trim(strings.NewReplacer(".", "-", ":", "-").Replace(block.Addr().String()), "-")
}

// BlockLength returns the prefix length of a node's block in a pool.
func BlockLength(pool netip.Prefix) int {
	if pool.Addr().Is4() {
		return 24
	}
	return 64
}
