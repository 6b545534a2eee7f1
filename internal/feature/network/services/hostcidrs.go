// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package services

import (
	"net/netip"

	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// HostCIDRs holds, for each other Tombolo node, the CIDRs in which the addresses of its pods count. A host with its own CNI can report
// any address for a pod, such as that of a pod on an ordinary node, or that at which the other hosts reach their pool.
type HostCIDRs map[string][]netip.Prefix

// Rejects reports whether a pod of a node must not be believed to have an address.
func (h HostCIDRs) Rejects(node string, addr netip.Addr) bool {
	cidrs, isHost := h[node]
	return isHost && !networkpb.Contains(cidrs, addr)
}

// Filter returns pods without the rejected records. It returns pods itself if there is none.
func (h HostCIDRs) Filter(pods *podindex.Index) *podindex.Index {
	var rejected []*podindex.Pod
	for node := range h {
		for _, pod := range pods.OnNode(node) {
			if h.Rejects(node, pod.Address) {
				rejected = append(rejected, pod)
			}
		}
	}
	if len(rejected) == 0 {
		return pods
	}
	filtered := pods.Clone()
	filtered.Remove(rejected...)
	return filtered
}
