// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// qosUpdatePeriod is how often unchanged QoS cgroup CPU shares are applied again, as in the kubelet, in case the host lost them.
const qosUpdatePeriod = time.Minute

// qosCgroups tracks the CPU shares last applied to the host's Burstable QoS cgroup. The zero value is ready to use.
type qosCgroups struct {
	mu     sync.Mutex
	busy   bool
	shares int64
	at     time.Time // last successful update; zero before the first
}

// begin reports whether an update is due and, if so, marks it as in flight.
func (t *qosCgroups) begin(shares int64, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.busy || !t.at.IsZero() && t.shares == shares && now.Sub(t.at) < qosUpdatePeriod {
		return false
	}
	t.busy = true
	return true
}

func (t *qosCgroups) end(shares int64, now time.Time, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.busy = false
	if err == nil || errdefs.IsNotImplemented(err) {
		t.shares, t.at = shares, now
	}
}

// updateQOSCgroups sets the CPU shares of the Burstable QoS cgroup from the sum of the active Burstable pods' CPU requests.
func (e *Engine) updateQOSCgroups(ctx context.Context, wg *sync.WaitGroup, active []*v1.Pod) {
	if e.opts.NoPodCgroups {
		return
	}
	shares := burstableShares(active)
	if !e.qosCgroups.begin(shares, e.clock.Now()) {
		return
	}
	wg.Go(func() {
		timed, cancel := context.WithTimeout(ctx, cri.DefaultTimeout)
		defer cancel()
		err := e.opts.Host.SetCgroupTiers(timed, shares)
		e.qosCgroups.end(shares, e.clock.Now(), err)
		if err != nil && ctx.Err() == nil && !errdefs.IsNotImplemented(err) && !errdefs.IsUnavailable(err) {
			e.log.Warn("Failed to update QoS cgroups", "error", err)
		}
	})
}

func burstableShares(pods []*v1.Pod) int64 {
	var milli int64
	for _, pod := range pods {
		if podrules.QOSClass(pod) == v1.PodQOSBurstable {
			requests := resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{})
			milli += requests.Cpu().MilliValue()
		}
	}
	return cri.CPUShares(milli)
}
