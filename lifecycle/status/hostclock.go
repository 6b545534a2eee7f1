// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/util/hostclock"
)

// AlignRecorded converts the times of a status that an offline engine recorded to the clock of now, and keeps those that are in reported.
// offset is how far the host's clock is ahead. It applies only to an impossible time, because most offline engines have converted theirs.
func AlignRecorded(recorded, reported *v1.PodStatus, now time.Time, offset time.Duration) {
	alignTimes(recorded, reported, timeline{now: now, offsets: []time.Duration{0, correction(offset)}})
	for i := range recorded.Conditions {
		limit(&recorded.Conditions[i].LastTransitionTime, now)
	}
	if recorded.StartTime != nil {
		limit(recorded.StartTime, now)
	}
}

func limit(t *metav1.Time, now time.Time) {
	if t.After(now.Add(hostclock.Threshold)) {
		*t = apiTime(now)
	}
}

// correction returns what to subtract from a host's time, in the whole seconds of the API.
func correction(offset time.Duration) time.Duration {
	if offset.Abs() <= hostclock.Threshold {
		return 0
	}
	return offset.Round(time.Second)
}

func (g *generator) timeline() timeline {
	line := timeline{now: g.in.Now, unknown: g.in.ClockUnknown}
	if g.in.ClockOffset != nil {
		line.offsets = []time.Duration{correction(*g.in.ClockOffset)}
	}
	return line
}

// alignTimes converts the times of the containers in status, and restores those that are in reported.
func alignTimes(status, reported *v1.PodStatus, line timeline) {
	if reported.StartTime != nil {
		line.pass(reported.StartTime.Time)
	}
	for kind, st := range allStatuses(status) {
		alignContainer(st, findStatus(reported, kind, st.Name), line)
	}
}

// alignContainer places a container's times on its own copy of the timeline, oldest first.
func alignContainer(st, old *v1.ContainerStatus, line timeline) {
	for _, exit := range []*v1.ContainerStateTerminated{st.LastTerminationState.Terminated, st.State.Terminated} {
		if exit == nil {
			continue
		}
		start, finish := reportedTimes(old, exit.ContainerID)
		ran := exit.FinishedAt.Sub(exit.StartedAt.Time)
		exit.StartedAt = line.place(exit.StartedAt, start)
		// The length of the run is still right if the clock was stepped after the exit.
		exit.FinishedAt = line.place(exit.FinishedAt, finish, exit.StartedAt.Add(ran))
	}
	if running := st.State.Running; running != nil {
		start, _ := reportedTimes(old, st.ContainerID)
		running.StartedAt = line.place(running.StartedAt, start)
	}
}

// reportedTimes returns the times of an instance in old. Each is zero if old lacks it.
func reportedTimes(old *v1.ContainerStatus, id string) (start, finish metav1.Time) {
	if exit := knownTermination(old, id); exit != nil {
		return exit.StartedAt, exit.FinishedAt
	}
	if old != nil && old.ContainerID == id && old.State.Running != nil {
		return old.State.Running.StartedAt, finish
	}
	return start, finish
}

// A timeline converts a sequence of a host's times. The measured offset is wrong for a time from the other side of a step of the clock, so
// each result must lie between the previous one and the present.
type timeline struct {
	previous, now time.Time
	// offsets are the possible errors of the host's clock, the most likely first. Without any, a new time is not converted.
	offsets []time.Duration
	// unknown is set if no time of the host can be converted.
	unknown bool
}

// place returns the time to report for hostTime, which is the reported one if there is one. The estimates apply if no offset fits.
func (l *timeline) place(hostTime, reported metav1.Time, estimates ...time.Time) metav1.Time {
	result := hostTime
	switch {
	case hostTime.IsZero(): // a synthetic exit has no times
	case !reported.IsZero():
		result = reported
	case hostTime.Unix() == 0: // the epoch marks a failed start
	case l.unknown:
		result = apiTime(l.now)
	case len(l.offsets) > 0:
		result = apiTime(l.convert(hostTime.Time, estimates))
	}
	l.pass(result.Time)
	return result
}

// convert falls back to the present, which is when the engine learned of the event.
func (l *timeline) convert(hostTime time.Time, estimates []time.Time) time.Time {
	var candidates []time.Time
	for _, offset := range l.offsets {
		candidates = append(candidates, hostTime.Add(-offset))
	}
	for _, t := range append(candidates, estimates...) {
		switch {
		case t.Before(l.previous.Add(-hostclock.Threshold)), t.After(l.now.Add(hostclock.Threshold)):
		case t.Equal(hostTime):
			return t
		case t.Before(l.previous):
			return l.previous
		case t.After(l.now):
			return l.now
		default:
			return t
		}
	}
	return l.now
}

// pass makes t the lower bound of the following times. It ignores a time in the future, which an earlier release may have reported.
func (l *timeline) pass(t time.Time) {
	if t.After(l.previous) && !t.After(l.now) {
		l.previous = t
	}
}
