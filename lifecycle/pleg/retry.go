// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pleg

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

// A failed list or inspection of a pod is retried with exponential backoff. The limit is low because a pod worker may be waiting.
const (
	initialRetryDelay = time.Second
	maxRetryDelay     = 10 * time.Second
)

// retry is the backoff state of a pod whose last list or inspection failed.
type retry struct {
	backoff wait.Backoff
	at      time.Time // next attempt
	// states are the listed states that failed inspection, or nil if the list itself failed.
	states map[string]state
}

func (l *loop) retryLater(uid types.UID, states map[string]state) {
	r := l.retries[uid]
	if r == nil {
		r = &retry{backoff: backoff.Exponential(initialRetryDelay, maxRetryDelay)}
		l.retries[uid] = r
	}
	r.at = l.p.o.Clock.Now().Add(r.backoff.Step())
	r.states = states
	l.armRetries()
}

func (l *loop) resetBackoff(uid types.UID) { delete(l.retries, uid) }

// inBackoff reports whether the pod's retry is not due yet and the pod has not changed since its inspection failed.
func (l *loop) inBackoff(s *snapshot) bool {
	r := l.retries[s.uid]
	if r == nil || r.states == nil || !l.p.o.Clock.Now().Before(r.at) {
		return false
	}
	_, changed := compare(s.uid, r.states, s.states())
	return !changed
}

// retryFailed requests an observation of every pod whose retry is due.
func (l *loop) retryFailed(ctx context.Context) {
	now := l.p.o.Clock.Now()
	for uid, r := range l.retries {
		if l.inflight[uid] == nil && !now.Before(r.at) {
			l.request(ctx, uid, now)
		}
	}
	l.armRetries()
}

// armRetries sets the retry timer to the earliest upcoming attempt.
func (l *loop) armRetries() {
	now := l.p.o.Clock.Now()
	next := maxRetryDelay
	for uid, r := range l.retries {
		if r.at.After(now) || l.inflight[uid] == nil { // skip a due retry that is already in flight
			next = min(next, max(r.at.Sub(now), 0))
		}
	}
	l.retryDue.Reset(next)
}
