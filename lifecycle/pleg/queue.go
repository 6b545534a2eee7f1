// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pleg

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// inspection is a queued or running status fetch for one pod. An on-demand inspection lists the pod first.
type inspection struct {
	uid types.UID
	// snapshot is nil for an on-demand inspection. before and reinspect are then copied from the record, to skip an unchanged pod.
	snapshot  *snapshot
	before    map[string]state
	reinspect bool
	started   time.Time
	// seenByRelist is set if a full relist found the pod and skipped it because of this inspection.
	seenByRelist      bool
	queued, holdsSlot bool
}

// request observes one pod on demand, unless a list newer than the request has already been processed.
func (l *loop) request(ctx context.Context, uid types.UID, requested time.Time) {
	if l.inflight[uid] != nil {
		l.postpone(uid, requested)
		return
	}
	if r := l.records[uid]; l.p.takeInspection(uid) && r != nil {
		r.reinspect = true
	}
	if r := l.retries[uid]; r != nil && l.p.o.Clock.Now().Before(r.at) {
		return // the retry will observe the pod
	}
	f := &inspection{uid: uid}
	if r := l.records[uid]; r != nil {
		if r.at.After(requested) && !r.reinspect {
			return
		}
		f.before, f.reinspect = r.states, r.reinspect
	} else if l.p.cache.absentSince(uid).After(requested) {
		return
	}
	l.queueInspection(ctx, f)
}

// postpone defers a request until the pod's in-flight inspection has finished.
func (l *loop) postpone(uid types.UID, requested time.Time) {
	if before, ok := l.deferred[uid]; !ok || before.Before(requested) {
		l.deferred[uid] = requested
	}
}

func (l *loop) queueInspection(ctx context.Context, f *inspection) {
	l.inflight[f.uid] = f
	l.p.cache.begin(f.uid)
	f.queued = true
	l.queue = append(l.queue, f)
	l.startQueued(ctx)
}

// startQueued starts queued inspections while slots are free. The rest wait until a running one finishes or becomes slow.
func (l *loop) startQueued(ctx context.Context) {
	defer func() {
		if len(l.queue) > 0 {
			l.slowTimer.Reset(slowAfter)
		}
	}()
	for l.slots > 0 && len(l.queue) > 0 {
		f := l.queue[0]
		l.queue = l.queue[1:]
		l.slots--
		f.started, f.queued, f.holdsSlot = l.p.o.Clock.Now(), false, true
		l.task(ctx, func() func(context.Context) { return l.observePod(ctx, f) })
	}
}

func (l *loop) releaseSlowSlots() {
	for _, f := range l.inflight {
		if f.holdsSlot && l.p.o.Clock.Since(f.started) >= slowAfter {
			l.releaseSlot(f)
		}
	}
}

func (l *loop) releaseSlot(f *inspection) {
	if f.holdsSlot {
		f.holdsSlot = false
		l.slots++
	}
}

// stale returns the number of pods whose cached status is outdated because their inspection is slow or has failed.
func (l *loop) stale() int {
	n := 0
	for _, f := range l.inflight {
		if !f.queued && !f.holdsSlot {
			n++
		}
	}
	for uid, r := range l.records {
		if r.reinspect && l.inflight[uid] == nil {
			n++
		}
	}
	return n
}

// observePod makes the runtime calls of an inspection, outside the loop, and returns the callback that applies the result.
func (l *loop) observePod(ctx context.Context, f *inspection) func(context.Context) {
	s := f.snapshot
	var status *cri.PodStatus
	var err error
	if s == nil {
		at := l.p.o.Clock.Now()
		s, status, err = l.p.listPod(ctx, f.uid, at)
		l.p.metrics.podDuration.Observe(l.p.o.Clock.Since(f.started).Seconds())
		if err != nil {
			return func(ctx context.Context) { l.listFailed(ctx, f, err) }
		}
		if s == nil {
			return func(ctx context.Context) { l.absent(ctx, f, at) }
		}
		if _, changed := compare(f.uid, f.before, s.states()); !changed && !f.reinspect {
			return func(ctx context.Context) { l.unchanged(ctx, f, s) }
		}
	}
	if status == nil {
		status, err = l.p.inspect(ctx, s)
	}
	return func(ctx context.Context) { l.inspected(ctx, f, s, status, err) }
}

// listFailed finishes an inspection whose list failed. If a full relist found the pod meanwhile, the pod stays pending.
func (l *loop) listFailed(ctx context.Context, f *inspection, err error) {
	if ctx.Err() == nil {
		l.p.o.Logger.Debug("Failed to relist pod on demand", "uid", f.uid, "error", err)
		l.retryLater(f.uid, nil)
	}
	if !f.seenByRelist {
		l.p.cache.end(f.uid)
	}
	l.finishInspection(ctx, f)
}

// absent finishes an inspection whose list did not contain the pod. If a full relist found the pod meanwhile, it is listed again.
func (l *loop) absent(ctx context.Context, f *inspection, at time.Time) {
	if r := l.records[f.uid]; r != nil && at.After(r.at) && at.After(r.listed.at) {
		l.removePod(f.uid, r)
	}
	if !f.seenByRelist && l.records[f.uid] == nil {
		l.resetBackoff(f.uid)
		l.p.cache.absent(f.uid, at)
		l.p.touch(at)
	}
	l.finishInspection(ctx, f)
}

func (l *loop) unchanged(ctx context.Context, f *inspection, s *snapshot) {
	l.updateRecord(s).at = s.at
	l.resetBackoff(f.uid)
	l.p.cache.confirm(f.uid, s.at)
	l.p.touch(s.at)
	l.finishInspection(ctx, f)
}

// inspected finishes an inspection. Events are only emitted on success, so after a failure the retry detects the same change again.
func (l *loop) inspected(ctx context.Context, f *inspection, s *snapshot, status *cri.PodStatus, err error) {
	r := l.updateRecord(s)
	l.p.touch(s.at)
	if err != nil {
		if ctx.Err() == nil {
			if !r.reinspect {
				l.p.o.Logger.Warn("Failed to inspect pod; retrying", "pod", s.namespace+"/"+s.name, "uid", s.uid, "error", err)
			}
			l.retryLater(f.uid, s.states())
		}
		r.reinspect = true
		l.p.cache.fail(f.uid, s.at, err)
		l.finishInspection(ctx, f)
		return
	}
	now := s.states()
	events, _ := compare(f.uid, r.states, now)
	if r.reinspect && !slices.ContainsFunc(events, func(e Event) bool { return e.Type != ContainerRemoved }) {
		events = append(events, Event{UID: f.uid, Type: PodSync}) // ContainerRemoved alone does not trigger a sync
	}
	if killedSince(r.states, status) && !l.p.isStopped(f.uid) {
		l.inspectLater(ctx, f.uid)
	}
	r.states, r.at, r.reinspect = now, s.at, false
	l.resetBackoff(f.uid)
	l.p.cache.set(status)
	for _, e := range events {
		l.p.send(e)
	}
	l.finishInspection(ctx, f)
}

// finishInspection releases the inspection's slot and handles the requests and watch events that arrived for the pod meanwhile.
func (l *loop) finishInspection(ctx context.Context, f *inspection) {
	delete(l.inflight, f.uid)
	l.releaseSlot(f)
	if requested, ok := l.deferred[f.uid]; ok {
		delete(l.deferred, f.uid)
		l.request(ctx, f.uid, requested)
	}
	l.inspectIfDue(ctx, f.uid)
}
