// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/feature/network/node/agents"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// podState is what a rebuild needs to know of a pod beyond the EndpointSlices.
type podState struct {
	// running holds the names of the running containers of a pod on the host network.
	running       string
	ready         bool
	lacksNetworks bool
}

// podTracker detects the changes of the node's pods that need a rebuild. Its methods take services.Table.Stale of the current table.
type podTracker struct {
	pods        func() []*v1.Pod
	podsVersion func() uint64
	statuses    func() ([]*v1.Pod, bool)

	// states is the result of describePods at the last rebuild.
	states map[types.UID]podState
	// confirmed is set if a comparison since that rebuild has found states current, for the pods of confirmedVersion.
	confirmed        bool
	confirmedVersion uint64
	// static is set if a static pod uses the host network. Its status changes neither the pod nor the version.
	static bool
}

// record must precede a rebuild's own reading of the pods.
func (p *podTracker) record(stale bool) {
	p.states, p.confirmed = p.describePods(stale), false
}

// changed reports whether the pods differ from those of the last rebuild. Readiness has no version, so it is compared for as
// long as the table is stale.
func (p *podTracker) changed(stale bool) bool {
	version := p.podsVersion() // read before the pods, so that the next call sees a concurrent change
	if p.confirmed && version == p.confirmedVersion && !stale && !p.static {
		return false
	}
	p.confirmed, p.confirmedVersion = maps.Equal(p.states, p.describePods(stale)), version
	return !p.confirmed
}

// describePods returns the states of the pods that use the host network or lack a network and, while the slices are stale, of all pods.
func (p *podTracker) describePods(stale bool) map[types.UID]podState {
	pods := p.pods()
	p.static = slices.ContainsFunc(pods, func(pod *v1.Pod) bool { return pod.Spec.HostNetwork && podrules.Static(pod) })
	if stale || p.static {
		pods, _ = p.statuses()
	}
	states := map[types.UID]podState{}
	for _, pod := range pods {
		state := podState{ready: stale && services.IsReady(pod), lacksNetworks: agents.LacksNetworks(pod)}
		if pod.Spec.HostNetwork {
			state.running = strings.Join(services.RunningContainers(pod), ",")
		}
		if stale || pod.Spec.HostNetwork || state.lacksNetworks {
			states[pod.UID] = state
		}
	}
	return states
}
