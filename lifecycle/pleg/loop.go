// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pleg

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/poll"
)

// loop is the state of Run and is confined to its goroutine. Runtime calls run in tasks, which post their results back to the loop.
type loop struct {
	p       *PLEG
	tasks   sync.WaitGroup
	results chan func(context.Context) // callbacks that tasks post for the loop to run

	records   map[types.UID]*record
	inflight  map[types.UID]*inspection
	queue     []*inspection
	slots     int                         // free inspection slots
	deferred  map[types.UID]time.Time     // requests waiting for the pod's in-flight inspection
	changes   map[types.UID]pendingChange // watch events waiting for the pod's in-flight inspection or hold
	retries   map[types.UID]*retry        // pods whose last list or inspection failed
	retryDue  clock.Timer                 // fires for the earliest retry
	slowTimer clock.Timer                 // wakes the loop to release the slots of slow inspections

	listing     bool
	relistAgain bool      // start another relist as soon as the current one completes
	lastStart   time.Time // start of the last relist
	lastErr     bool      // the last relist failed
	due         clock.Timer

	watch watchState
}

// record is the pod state against which the next list is compared to generate events.
type record struct {
	states map[string]state // nil until inspected, if the pod may predate the first relist
	at     time.Time        // start of the latest list that was compared
	// reinspect is set if the last inspection failed or RequestInspection was called.
	reinspect bool
	// listed is the pod's latest snapshot, even if it has not been compared yet. It is never nil.
	listed *snapshot
}

func newLoop(p *PLEG) *loop {
	return &loop{
		p:        p,
		results:  make(chan func(context.Context)),
		records:  map[types.UID]*record{},
		inflight: map[types.UID]*inspection{},
		slots:    inspectParallel,
		deferred: map[types.UID]time.Time{},
		changes:  map[types.UID]pendingChange{},
		retries:  map[types.UID]*retry{},
	}
}

func (l *loop) run(ctx context.Context) {
	l.due = l.p.o.Clock.NewTimer(relistPeriod)
	defer l.due.Stop()
	l.retryDue = l.p.o.Clock.NewTimer(maxRetryDelay)
	defer l.retryDue.Stop()
	l.slowTimer = l.p.o.Clock.NewTimer(slowAfter)
	defer l.slowTimer.Stop()
	if l.p.o.Watcher != nil {
		l.tasks.Go(func() { l.keepWatching(ctx) })
	}
	l.relist(ctx)
	for {
		// Give a due relist priority, so that requests cannot starve it.
		select {
		case <-ctx.Done():
			return
		case <-l.due.C():
			l.relist(ctx)
			continue
		default:
		}
		select {
		case <-ctx.Done():
			return
		case <-l.due.C():
			l.relist(ctx)
		case callback := <-l.results:
			callback(ctx)
		case o := <-l.p.offers:
			o.accepted <- l.accept(ctx, o)
		case <-l.retryDue.C():
			l.retryFailed(ctx)
		case <-l.slowTimer.C():
		case <-l.p.wake:
			for uid, requested := range l.p.takeRequests() {
				l.request(ctx, uid, requested)
			}
			l.inspectAllDue(ctx)
		}
		l.releaseSlowSlots()
		l.startQueued(ctx)
		l.p.metrics.stale.Set(float64(l.stale()))
	}
}

// task runs work in a new goroutine, then runs the callback that work returns in the loop.
func (l *loop) task(ctx context.Context, work func() func(context.Context)) {
	l.tasks.Go(func() {
		l.post(ctx, work())
	})
}

// post passes a callback to the loop. It returns false if ctx is canceled first.
func (l *loop) post(ctx context.Context, callback func(context.Context)) bool {
	select {
	case l.results <- callback:
		return true
	case <-ctx.Done():
		return false
	}
}

// relist starts a full list unless one is in flight. The next one is scheduled after this one has been processed.
func (l *loop) relist(ctx context.Context) {
	if l.listing {
		return
	}
	l.listing = true
	start := l.p.o.Clock.Now()
	if !l.lastStart.IsZero() {
		l.p.metrics.interval.Observe(start.Sub(l.lastStart).Seconds())
	}
	l.lastStart = start
	listCtx := ctx
	if l.watch.live { // the relist is a safety net, and probably finds no change
		listCtx = poll.Mark(ctx)
	}
	l.task(ctx, func() func(context.Context) {
		at := l.p.o.Clock.Now()
		pods, err := l.p.list(listCtx, at)
		return func(ctx context.Context) {
			l.relisted(ctx, pods, at, err)
			l.p.metrics.duration.Observe(l.p.o.Clock.Since(start).Seconds())
			l.listing = false
			l.due.Reset(l.period(err))
			if l.relistAgain {
				l.relistAgain = false
				l.relist(ctx)
			}
		}
	})
}

// relisted processes the result of a full list. A failed list changes nothing.
func (l *loop) relisted(ctx context.Context, pods map[types.UID]*snapshot, at time.Time, err error) {
	if err != nil {
		if ctx.Err() == nil && !l.lastErr {
			l.p.o.Logger.Warn("Failed to relist pods; keeping the cached statuses", "error", err)
		}
		l.lastErr = true
		return
	}
	if l.lastErr {
		l.p.o.Logger.Info("Relisting recovered")
		l.lastErr = false
	}
	for uid, s := range pods {
		if l.records[uid] != nil || !l.p.cache.absentSince(uid).After(at) {
			l.inspectIfChanged(ctx, s)
		}
	}
	for uid, r := range l.records {
		if pods[uid] == nil && l.inflight[uid] == nil && at.After(r.at) && at.After(r.listed.at) {
			l.removePod(uid, r)
		}
	}
	for uid := range l.retries {
		if l.records[uid] == nil && l.inflight[uid] == nil {
			l.resetBackoff(uid)
		}
	}
	l.p.metrics.count(l.records)
	l.p.cache.complete(at)
	l.p.setComplete(at)
}

// inspectIfChanged inspects a listed pod if it changed. If an inspection is in flight, the pod is relisted afterwards. A snapshot
// older than the pod's record is ignored.
func (l *loop) inspectIfChanged(ctx context.Context, s *snapshot) {
	r := l.updateRecord(s)
	if f := l.inflight[s.uid]; f != nil {
		f.seenByRelist = true
		l.postpone(s.uid, s.at)
		return
	}
	if s.at.Before(r.at) || l.inBackoff(s) {
		return
	}
	if _, changed := compare(s.uid, r.states, s.states()); changed || r.reinspect {
		l.queueInspection(ctx, &inspection{uid: s.uid, snapshot: s})
	} else {
		r.at = s.at
		l.p.cache.confirm(s.uid, s.at)
		l.resetBackoff(s.uid)
	}
}

// updateRecord stores a snapshot in the pod's record, which it creates if necessary.
func (l *loop) updateRecord(s *snapshot) *record {
	r := l.records[s.uid]
	if r == nil {
		r = &record{}
		if !l.p.cache.absentSince(s.uid).IsZero() {
			r.states = map[string]state{} // an earlier list showed the pod as absent, so all its objects are new
		}
		l.records[s.uid] = r
	}
	if r.listed == nil || r.listed.at.Before(s.at) {
		l.watch.dirty = l.watch.dirty || r.listed == nil || !sameObjects(r.listed, s)
		r.listed = s
		l.p.setPod(s)
	}
	return r
}

// removePod drops a pod that a successful list no longer contains, and emits its final events.
func (l *loop) removePod(uid types.UID, r *record) {
	events, _ := compare(uid, r.states, nil)
	delete(l.records, uid)
	l.resetBackoff(uid)
	l.watch.dirty = true
	l.p.dropPod(uid)
	l.p.cache.remove(uid)
	for _, e := range events {
		l.p.send(e)
	}
}
