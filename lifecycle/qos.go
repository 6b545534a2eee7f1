// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	resourcehelper "k8s.io/component-helpers/resource"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/protocol/poll"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// qosUpdatePeriod is how often unchanged QoS cgroup CPU shares are applied again, as in the kubelet, in case the host lost them.
const qosUpdatePeriod = time.Minute

// qosCgroups maintains the CPU shares of the host's Burstable QoS cgroup.
type qosCgroups struct {
	host         host.Host
	noPodCgroups bool
	polls        poll.Schedule
	clock        clock.WithTicker
	log          *slog.Logger

	mu     sync.Mutex
	busy   bool
	shares int64
	at     time.Time // last successful update; zero before the first
}

// begin reports whether an update is due and, if so, marks it as in flight. repeated is set if the host already has these shares.
func (t *qosCgroups) begin(shares int64, now time.Time) (due, repeated bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	repeated = !t.at.IsZero() && t.shares == shares
	if t.busy || repeated && now.Sub(t.at) < qosUpdatePeriod {
		return false, repeated
	}
	t.busy = true
	return true, repeated
}

func (t *qosCgroups) end(shares int64, now time.Time, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.busy = false
	if err == nil || errdefs.IsNotImplemented(err) {
		t.shares, t.at = shares, now
	}
}

// update sets the CPU shares of the Burstable QoS cgroup from the sum of the active Burstable pods' CPU requests.
func (t *qosCgroups) update(ctx context.Context, wg *sync.WaitGroup, active []*v1.Pod) {
	if t.noPodCgroups {
		return
	}
	shares := burstableShares(active)
	due, repeated := t.begin(shares, t.clock.Now())
	if !due {
		return
	}
	wg.Go(func() {
		if repeated {
			t.polls.Wait(ctx)
		}
		timed, cancel := context.WithTimeout(poll.Mark(ctx), cri.DefaultTimeout)
		defer cancel()
		err := t.host.SetCgroupTiers(timed, shares)
		t.end(shares, t.clock.Now(), err)
		if err != nil && ctx.Err() == nil && !errdefs.IsNotImplemented(err) && !errdefs.IsUnavailable(err) {
			t.log.Warn("Failed to update QoS cgroups", "error", err)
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
