// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

const reasonInvalidPodIP = "InvalidPodIP"

// podIPs holds the last known IPs of each ready sandbox. It learns them before the sandbox's first container starts, which the
// PLEG cache does not, and keeps them while the runtime is unreachable.
type podIPs struct {
	pleg     *pleg.PLEG
	check    func(types.UID, netip.Addr) error // may be nil
	recorder eventRecorder
	clock    clock.WithTicker

	mu    sync.Mutex
	byPod map[types.UID]observedIPs
}

type observedIPs struct {
	ips []string
	at  time.Time
}

func (p *podIPs) forget(uid types.UID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.byPod, uid)
}

func (p *podIPs) record(pod *v1.Pod, ips []string) {
	if pod.Spec.HostNetwork {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.byPod[pod.UID] = observedIPs{ips, p.clock.Now()}
}

// PodIPs returns the IPs of this node's ready sandboxes, except those on the host network.
func (e *Engine) PodIPs() []netip.Addr { return slices.Collect(maps.Keys(e.podIPs.owners())) }

// PodsByIP returns the desired pods of PodIPs. The pods are shared and must not be modified.
func (e *Engine) PodsByIP() map[netip.Addr]*v1.Pod {
	pods := map[netip.Addr]*v1.Pod{}
	for ip, uid := range e.podIPs.owners() {
		if pod, ok := e.pods.Get(uid); ok {
			pods[ip] = pod
		}
	}
	return pods
}

// owners returns the pod of each accepted IP.
func (p *podIPs) owners() map[netip.Addr]types.UID {
	observed := observedUIDs(p.pleg)
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, uid := range observed {
		if _, known := p.byPod[uid]; !known {
			p.byPod[uid] = observedIPs{}
		}
	}
	all := map[netip.Addr]types.UID{}
	for uid, known := range p.byPod {
		rs, err := p.pleg.Get(uid)
		// The cache has no sandbox for a new pod while its worker is still starting it.
		uninspected := len(rs.Sandboxes) == 0 && (slices.Contains(observed, uid) || p.clock.Since(known.at) < time.Minute)
		if err == nil && !uninspected && rs.ObservedAt.After(known.at) {
			known = observedIPs{readySandboxIPs(rs), rs.ObservedAt}
		}
		if p.byPod[uid] = known; len(known.ips) == 0 {
			delete(p.byPod, uid)
		}
		for _, text := range known.ips {
			if ip, err := netip.ParseAddr(text); err == nil && p.validate(uid, ip) == nil {
				all[ip] = uid
			}
		}
	}
	return all
}

func (p *podIPs) validate(uid types.UID, ip netip.Addr) error {
	if p.check == nil {
		return nil
	}
	return p.check(uid, ip)
}

// accept reports whether a sandbox's IP may be published, and records an event if it is rejected.
func (p *podIPs) accept(pod *v1.Pod, ip netip.Addr) bool {
	err := p.validate(pod.UID, ip)
	if err != nil && !errdefs.IsUnavailable(err) {
		p.recorder.Eventf(pod, v1.EventTypeWarning, reasonInvalidPodIP, "The node rejects the IP %s that the host reports for the pod, because %v", ip, err)
	}
	return err == nil
}

func readySandboxIPs(rs *cri.PodStatus) []string {
	if sandbox := rs.ReadySandbox(); sandbox != nil && !sandbox.HostNetwork {
		return sandbox.IPs
	}
	return nil
}

// families returns the IP families that come first in a new pod's addresses.
func (o *Options) families() podrules.Families {
	return podrules.FamiliesFor(o.Settings.PrimaryFamily, o.Machine.Facts(), o.Machine.HostIPs())
}
