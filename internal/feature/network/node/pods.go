// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
)

// podTracker detects the changes of the node's pods that need a rebuild. Its methods take services.Table.Stale of the current table.
type podTracker struct {
	pods        func() []*v1.Pod
	podsVersion func() uint64
	statuses    func() ([]*v1.Pod, bool)

	// podState is the result of describePods at the last rebuild.
	podState map[types.UID]bool
	// confirmed is set if a comparison since that rebuild has found podState current, for the pods of confirmedVersion.
	confirmed        bool
	confirmedVersion uint64
}

// record must precede a rebuild's own reading of the pods.
func (p *podTracker) record(stale bool) {
	p.podState, p.confirmed = p.describePods(stale), false
}

// changed reports whether the pods differ from those of the last rebuild. Readiness has no version, so it is compared for as
// long as the table is stale.
func (p *podTracker) changed(stale bool) bool {
	version := p.podsVersion() // read before the pods, so that the next call sees a concurrent change
	if p.confirmed && version == p.confirmedVersion && !stale {
		return false
	}
	p.confirmed, p.confirmedVersion = maps.Equal(p.podState, p.describePods(stale)), version
	return !p.confirmed
}

// describePods returns what a rebuild needs to know of the pods beyond the EndpointSlices: which pods use the host network and, while
// the slices are stale, which are ready.
func (p *podTracker) describePods(stale bool) map[types.UID]bool {
	state := map[types.UID]bool{}
	for _, pod := range p.pods() {
		if pod.Spec.HostNetwork {
			state[pod.UID] = false
		}
	}
	if stale {
		pods, _ := p.statuses()
		for _, pod := range pods {
			state[pod.UID] = services.IsReady(pod)
		}
	}
	return state
}
