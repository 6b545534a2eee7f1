// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// minStop is the kubelet's minimum time between the stop signal and the kill. It applies even after the deadline has passed.
const minStop = 2 * time.Second

// Backoff for reissuing a StopContainer call that has not returned after its grace period. An overloaded containerd can miss a
// container's exit: the waiting call then hangs, while a new call finds the container exited.
const (
	initialStopMargin = 15 * time.Second
	maxStopMargin     = time.Minute
)

// unlimited is a duration that never expires, and to which others can be added.
const unlimited = 100 * 365 * 24 * time.Hour

// hookTime returns the timeout of a preStop hook that starts now.
func hookTime(deadline, now time.Time) time.Duration {
	return max(deadline.Sub(now), podrules.MinHook)
}

// stopGrace returns the time between a stop signal sent now and the kill.
func stopGrace(deadline, now time.Time) time.Duration {
	return max(deadline.Sub(now), minStop)
}

// grace returns the grace period for killing a single container.
func (k ContainerKill) grace() time.Duration {
	if k.NoGrace {
		return 0
	}
	if own := k.probeGrace(); own != nil && k.Pod.DeletionGracePeriodSeconds == nil {
		return podrules.Seconds(*own)
	}
	return podGrace(k.Pod)
}

// probeGrace returns the failed probe's terminationGracePeriodSeconds, or nil if no probe failed or the field is unset.
func (k ContainerKill) probeGrace() *int64 {
	c, _ := podrules.Find(k.Pod, k.Container.Name)
	if c == nil {
		return nil
	}
	var probe *v1.Probe
	switch k.Why {
	case KillLivenessFailed:
		probe = c.LivenessProbe
	case KillStartupFailed:
		probe = c.StartupProbe
	}
	if probe == nil {
		return nil
	}
	return probe.TerminationGracePeriodSeconds
}

// podGrace returns the grace period for killing a single container, or a pod whose Request sets no time.
func podGrace(pod *v1.Pod) time.Duration { return podrules.GracePeriod(pod, minStop) }

// later returns the later of two times.
func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// earlier returns the earlier of two deadlines, where zero means none.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
