// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"encoding/json"
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/containermap"
)

// The kubelet's CrashLoopBackOff: the delay doubles with each restart, and resets after a container ran for twice maxBackoff.
const (
	initialBackoff = 10 * time.Second
	maxBackoff     = 300 * time.Second
)

// crashLoop implements CrashLoopBackOff on the node's clock. Runtime timestamps come from the host's clock, which may be
// skewed, so where possible crashLoop uses only their difference: how long a container ran.
type crashLoop struct {
	clock clock.Clock
	// offset returns how far the host's clock is ahead of the node's.
	offset func() time.Duration
	delay  *flowcontrol.Backoff

	keys containermap.Map[struct{}] // each pod's entries in delay
	runs containermap.Map[lastRun]  // by container name
}

// lastRun holds a container's last start by this process and its last exit, on the node's clock. The two IDs may differ.
type lastRun struct {
	startedID string
	startedAt time.Time
	endedID   string
	endedAt   time.Time
}

func newCrashLoop(c clock.Clock, offset func() time.Duration) *crashLoop {
	delay := flowcontrol.NewBackOff(initialBackoff, maxBackoff)
	delay.Clock = c
	return &crashLoop{clock: c, offset: offset, delay: delay}
}

// admit reports whether the container may restart, given its newest exited instance (nil never delays). If it may not, admit
// returns the end and the length of the backoff.
func (l *crashLoop) admit(pod *v1.Pod, c *v1.Container, ended *cri.ContainerStatus) (until time.Time, delay time.Duration, ok bool) {
	if ended == nil {
		return time.Time{}, 0, true
	}
	key := backoffKey(pod, c)
	at := l.exitTime(pod.UID, ended)
	if l.delay.IsInBackOffSince(key, at) {
		delay = l.delay.Get(key)
		return at.Add(delay), delay, false
	}
	return time.Time{}, 0, true
}

// tried records a restart attempt, successful or not, and increases the backoff. Callers skip it if a link outage aborted the
// attempt before StartContainer, because that is not the container's failure.
func (l *crashLoop) tried(pod *v1.Pod, c *v1.Container, ended *cri.ContainerStatus) {
	if ended == nil {
		return
	}
	key := backoffKey(pod, c)
	l.keys.Set(pod.UID, key, struct{}{})
	l.delay.Next(key, l.exitTime(pod.UID, ended))
}

func (l *crashLoop) started(uid types.UID, name, id string) {
	l.runs.Update(uid, name, func(run *lastRun) {
		run.startedID, run.startedAt = id, l.clock.Now()
	})
}

// startRequested reports whether id is the instance for which this process last called StartContainer.
func (l *crashLoop) startRequested(uid types.UID, name, id string) bool {
	return l.runs.Get(uid, name).startedID == id
}

// exitTime returns when the instance exited, on the node's clock. It caches the result, so that repeated calls agree.
func (l *crashLoop) exitTime(uid types.UID, ended *cri.ContainerStatus) time.Time {
	run := l.runs.Get(uid, ended.Name)
	if run.endedID == ended.ID {
		return run.endedAt
	}
	var started time.Time
	if run.startedID == ended.ID {
		started = run.startedAt
	}
	run.endedID, run.endedAt = ended.ID, endedAt(ended, started, l.clock.Now(), l.offset())
	l.runs.Set(uid, ended.Name, run)
	return run.endedAt
}

// everStarted reports whether this process started the named container.
func (l *crashLoop) everStarted(uid types.UID, name string) bool {
	return l.runs.Get(uid, name).startedID != ""
}

func (l *crashLoop) forget(uid types.UID) {
	for _, key := range l.keys.Keys(uid) {
		l.delay.DeleteEntry(key)
	}
	l.keys.Forget(uid)
	l.runs.Forget(uid)
}

// endedAt converts a container's exit time to the node's clock, capped at now. started is when this process started the
// container. It is zero if another process did, and endedAt then falls back to the host's timestamp minus the clock offset.
func endedAt(instance *cri.ContainerStatus, started, now time.Time, offset time.Duration) time.Time {
	end := instance.FinishedAt.Add(-offset)
	if !started.IsZero() {
		end = started
		// A container that failed to start has no run time to add.
		if !instance.StartedAt.IsZero() && instance.FinishedAt.After(instance.StartedAt) {
			end = started.Add(instance.FinishedAt.Sub(instance.StartedAt))
		}
	}
	if end.After(now) {
		return now
	}
	return end
}

// backoffKey includes the image and resources, so that a change that may fix a crashing container resets its backoff.
func backoffKey(pod *v1.Pod, c *v1.Container) string {
	resources, _ := json.Marshal(c.Resources) // cannot fail for quantities
	return fmt.Sprintf("%s/%s/%s/%s", pod.UID, c.Name, c.Image, resources)
}

// newestExited returns the newest exited instance of the named container, or nil.
func newestExited(status *cri.PodStatus, name string) *cri.ContainerStatus {
	for i := range status.Containers {
		instance := &status.Containers[i]
		if instance.Name == name && instance.State == cri.ContainerExited {
			return instance
		}
	}
	return nil
}
