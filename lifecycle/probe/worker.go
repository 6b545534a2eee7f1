// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package probe

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
	"github.com/tombolo-dev/tombolo/lifecycle/podref"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// The API server's defaults for unset probe fields.
const (
	defaultTimeout          = time.Second
	defaultPeriod           = 10 * time.Second
	defaultSuccessThreshold = 1
	defaultFailureThreshold = 3
)

// worker runs one probe of one container. Mutable fields belong to the worker's goroutine unless they are atomic or guarded by mu.
type worker struct {
	m         *Manager
	key       probeKey
	container *v1.Container // the spec when the worker was created
	sidecar   bool
	spec      *v1.Probe
	period    time.Duration
	timeout   time.Duration

	pod    atomic.Pointer[v1.Pod] // latest version of the pod
	wake   chan struct{}
	check  chan struct{} // signals that the target of a repetition may have changed
	ctx    context.Context
	cancel context.CancelFunc

	mu      sync.Mutex // guards id and stopped, so that a stopped worker publishes nothing
	id      string     // ID of the container being probed
	stopped bool

	// since is when the initial delay began. probed is true once it has been probed.
	since  time.Time
	probed bool
	// hold suspends probing until the container is replaced.
	hold bool
	// last is the most recent probe outcome, and consecutive counts how many times in a row it occurred.
	last        podrules.ProbeResult
	consecutive int32
	// next is the time of the next periodic tick.
	next time.Time
	// steady is set while the latest attempt was a plain success that further successes cannot change, so that the host can repeat it.
	steady *repetition
}

func newWorker(m *Manager, pod *v1.Pod, c *v1.Container, kind podrules.ProbeKind, spec *v1.Probe) *worker {
	w := &worker{
		m: m, key: probeKey{c.Name, kind}, container: c, spec: spec, wake: make(chan struct{}, 1), check: make(chan struct{}, 1),
		period:  cmp.Or(max(time.Duration(spec.PeriodSeconds)*time.Second, 0), defaultPeriod),
		timeout: cmp.Or(max(time.Duration(spec.TimeoutSeconds)*time.Second, 0), defaultTimeout),
	}
	w.pod.Store(pod)
	w.ctx, w.cancel = context.WithCancel(m.ctx)
	return w
}

// wakeUp triggers an immediate tick without blocking.
func (w *worker) wakeUp() { wakeup.Send(w.wake) }

// stopsOnTermination reports whether the probe stops when its pod starts terminating.
func (w *worker) stopsOnTermination() bool {
	return w.key.kind != podrules.ReadinessProbe && !w.sidecar
}

func (w *worker) containerID() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.id
}

// stop stops the worker of a terminating pod without waiting for it. A liveness result is set to success, so that it cannot
// trigger a kill; a startup result is left unchanged.
func (w *worker) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stopped = true
	w.cancel()
	if w.key.kind == podrules.LivenessProbe && w.id != "" {
		w.m.results.set(w.key.kind, w.id, podrules.ProbeSucceeded)
	}
}

// drop stops the worker without waiting for it and discards its result.
func (w *worker) drop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stopped = true
	w.cancel()
	w.m.results.drop(w.key.kind, w.id)
}

// run ticks after the initial wait, then once per period (measured from start to start, like a ticker) and whenever it is woken.
func (w *worker) run(wait time.Duration) {
	defer w.m.metrics.forget(w)
	clk := w.m.opts.Clock
	w.next = clk.Now().Add(wait)
	for {
		timer, woken := clk.NewTimer(max(w.next.Sub(clk.Now()), 0)), false
		select {
		case <-w.ctx.Done():
			timer.Stop()
			return
		case <-timer.C():
		case <-w.wake:
			timer.Stop()
			woken = true
		}
		begin := clk.Now()
		w.next = begin.Add(w.tick(begin, woken))
		for w.steady != nil {
			w.repeat()
		}
	}
}

// tick probes the container if a probe is due, and returns the delay from begin to the next tick. A wake-up runs a probe early
// only if it is the container's first or a readiness probe. Otherwise pod updates would make failures reach the threshold sooner.
func (w *worker) tick(begin time.Time, woken bool) time.Duration {
	pod := w.pod.Load()
	rs, _ := w.m.opts.Cache.Get(pod.UID) // on error, Get returns the last known status, which is good enough
	cs := rs.Newest(w.key.container)
	if cs == nil {
		return w.period
	}
	w.trackContainer(pod, cs)
	if cs.State == cri.ContainerRunning && w.since.IsZero() {
		w.since = runningSince(pod, cs, begin)
	}
	switch {
	case cs.State == cri.ContainerExited && w.key.kind == podrules.ReadinessProbe:
		w.publish(podrules.ProbeFailed)
		return w.period
	case cs.State != cri.ContainerRunning || w.hold || w.m.opts.Starting(pod, cs) || !w.due(cs.ID):
		return w.period
	case pod.DeletionTimestamp != nil && w.stopsOnTermination():
		if w.key.kind == podrules.LivenessProbe {
			w.publish(podrules.ProbeSucceeded)
		}
		w.hold = true
		return w.period
	case woken && w.probed && w.key.kind != podrules.ReadinessProbe:
		return w.next.Sub(begin)
	}
	delay := time.Duration(w.spec.InitialDelaySeconds) * time.Second
	if left := delay - begin.Sub(w.since); left > 0 {
		return min(left, w.period)
	}
	w.probed = true
	w.probe(pod, target{cs.ID, w.m.opts.PodIP(pod, rs)})
	return w.period
}

// trackContainer resets the worker's state when the container ID changes. A startup probe succeeds immediately if the API
// already shows the container as started, because an earlier process probed it.
func (w *worker) trackContainer(pod *v1.Pod, cs *cri.ContainerStatus) {
	if w.containerID() == cs.ID {
		return
	}
	w.mu.Lock()
	w.m.results.drop(w.key.kind, w.id)
	w.id = cs.ID
	w.mu.Unlock()
	w.since, w.probed, w.hold, w.last, w.consecutive = time.Time{}, false, false, podrules.ProbeUnknown, 0
	if w.key.kind == podrules.StartupProbe && shownStarted(pod, cs) {
		w.publish(podrules.ProbeSucceeded)
		w.hold = true
	}
}

// runningSince returns now, unless an earlier process has published the container's start. It then takes the later of that time and the
// runtime's, so that a skewed clock shortens no delay.
func runningSince(pod *v1.Pod, cs *cri.ContainerStatus, now time.Time) time.Time {
	st := shownRunning(pod, cs)
	if st == nil || st.State.Running.StartedAt.IsZero() {
		return now
	}
	published := st.State.Running.StartedAt.Add(time.Second) // the API truncates it
	return now.Add(-max(min(now.Sub(published), now.Sub(cs.StartedAt)), 0))
}

// shownStarted reports whether the pod's API status shows this container instance as started.
func shownStarted(pod *v1.Pod, cs *cri.ContainerStatus) bool {
	st := shownRunning(pod, cs)
	return st != nil && st.Started != nil && *st.Started
}

// shownRunning returns the container's status in the API if that shows this instance as running, and otherwise nil.
func shownRunning(pod *v1.Pod, cs *cri.ContainerStatus) *v1.ContainerStatus {
	st := podrules.Published(pod, cs.Name)
	if st == nil || st.ContainerID != cri.APIContainerID(cs.ID) || st.State.Running == nil {
		return nil
	}
	return st
}

// due reports whether the probe may run. Liveness and readiness probes wait for the startup probe to succeed.
func (w *worker) due(id string) bool {
	return w.key.kind == podrules.StartupProbe || w.container.StartupProbe == nil ||
		w.m.results.get(podrules.StartupProbe, id) == podrules.ProbeSucceeded
}

// probe runs the probe and records its outcome.
func (w *worker) probe(pod *v1.Pod, to target) {
	begin := w.m.opts.Clock.Now()
	var result *host.ProbeResult
	p, err := w.resolve(pod, to)
	if err == nil {
		result, err = w.runWithRetries(p, maxAttempts)
	}
	w.record(repetition{p, to}, result, err, w.m.opts.Clock.Since(begin))
}

// record records the outcome of a probe in events, metrics and the threshold count.
func (w *worker) record(r repetition, result *host.ProbeResult, err error, took time.Duration) {
	pod := w.pod.Load()
	switch {
	case w.ctx.Err() != nil:
		return
	case err != nil && cri.OutcomeUnknown(err):
		w.m.opts.Logger.Debug("Probe got no response; ignoring the attempt", "pod", pod.Namespace+"/"+pod.Name, "uid", pod.UID,
			"container", w.key.container, "probe", w.key.kind, "error", err)
		return
	case err != nil:
		w.event("Unhealthy", string(w.key.kind)+" probe errored and resulted in unknown state: "+err.Error())
		w.m.metrics.count(w, countUnknown, took)
		return
	}
	outcome, label := podrules.ProbeSucceeded, countSuccessful
	switch result.Outcome {
	case host.ProbeWarning:
		w.event("ProbeWarning", string(w.key.kind)+" probe warning: "+result.Output)
	case host.ProbeFailure:
		outcome, label = podrules.ProbeFailed, countFailed
		w.event("Unhealthy", string(w.key.kind)+" probe failed: "+result.Output)
	}
	w.m.metrics.count(w, label, took)
	w.count(outcome)
	if w.m.opts.Repeater != nil && result.Outcome == host.ProbeSuccess && !w.hold && w.m.results.get(w.key.kind, r.containerID) == outcome {
		w.steady = &r
	}
}

// count records an outcome and publishes it once it reaches the success or failure threshold.
func (w *worker) count(outcome podrules.ProbeResult) {
	if w.last == outcome {
		w.consecutive++
	} else {
		w.last, w.consecutive = outcome, 1
	}
	if w.consecutive < w.threshold(outcome) {
		return
	}
	// Stop probing a container that is about to be killed. A startup probe also stops once it succeeds.
	if w.key.kind == podrules.StartupProbe || (w.key.kind == podrules.LivenessProbe && outcome == podrules.ProbeFailed) {
		w.hold = true
		w.last, w.consecutive = podrules.ProbeUnknown, 0
	}
	w.publish(outcome)
}

func (w *worker) threshold(outcome podrules.ProbeResult) int32 {
	if outcome == podrules.ProbeFailed {
		return cmp.Or(max(w.spec.FailureThreshold, 0), defaultFailureThreshold)
	}
	return cmp.Or(max(w.spec.SuccessThreshold, 0), defaultSuccessThreshold)
}

// publish stores a result and sends an Update if it changed.
func (w *worker) publish(result podrules.ProbeResult) {
	w.mu.Lock()
	changed := !w.stopped && w.m.results.set(w.key.kind, w.id, result)
	id := w.id
	w.mu.Unlock()
	if !changed {
		return
	}
	uid := w.pod.Load().UID
	if w.key.kind == podrules.StartupProbe && result == podrules.ProbeSucceeded {
		w.m.wakeAfterStartup(uid, w.key.container)
	}
	select {
	case w.m.updates <- Update{UID: uid, Container: w.key.container, ContainerID: id, Kind: w.key.kind, Result: result}:
	case <-w.ctx.Done():
	}
}

func (w *worker) event(reason, message string) {
	w.m.opts.Recorder.Event(podref.Container(w.pod.Load(), w.key.container), v1.EventTypeWarning, reason, message)
}
