// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

const (
	// errorRetryDelay exceeds the backoff of a pod worker after a failed step.
	errorRetryDelay = 16 * time.Second
	// linkCheckTimeout exceeds the time after which a call fails on a silent link.
	linkCheckTimeout = 20 * time.Second
)

// spend runs a step on a budget. If the step fails because the host is unreachable, the time until the next one is refunded.
func (t *Terminator) spend(ctx context.Context, b *budget, step func() error) error {
	begun := t.clock.Now()
	b.renew(begun)
	renewing, stop := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		for backoff.Sleep(renewing, t.clock, leaseTime/2) {
			b.renew(t.clock.Now())
		}
	})
	err := step()
	stop()
	wg.Wait()
	now := t.clock.Now()
	switch {
	case err == nil:
		b.suspend(now, now, 0)
	case errdefs.IsUnavailable(err):
		b.suspend(t.silentSince(begun), now, 0)
	case ctx.Err() != nil: // the caller retries at once, unless the host is unreachable
		b.suspend(t.silentSince(begun), now, leaseTime)
	default: // the caller retries after the pod's other containers have stopped, unless the host is unreachable
		left := max(b.deadline(now).Sub(now), 0)
		b.suspend(now, now, left+errorRetryDelay)
	}
	return err
}

// silentSince returns when the host was last seen, but no time before begun. A link can stall for a while before calls fail.
func (t *Terminator) silentSince(begun time.Time) time.Time {
	now := t.clock.Now()
	if t.lastSeen == nil {
		return now
	}
	return earlier(later(t.lastSeen(), begun), now)
}

// checkLink must precede a stop signal that only a timer has triggered, because a short grace period can expire before a call fails on a
// silent link. It returns Unavailable if the link is down. If the link had stalled, it refunds that time, but none before begun.
func (t *Terminator) checkLink(ctx context.Context, v target, begun time.Time) error {
	silentSince := t.silentSince(begun)
	sentAt := t.clock.Now()
	timed, cancel := context.WithTimeout(ctx, linkCheckTimeout)
	defer cancel()
	_, err := t.runtime.ContainerStatus(timed, v.container.ID)
	if errdefs.IsUnavailable(err) || ctx.Err() != nil && err != nil {
		return fmt.Errorf("checking container %q: %w", v.container.Name, err)
	}
	if now := t.clock.Now(); err == nil && now.Sub(sentAt) > leaseTime {
		v.budget.suspend(silentSince, now, 0)
	}
	return nil
}

// deadline returns when the target must be killed, if no further time is lost.
func (t *Terminator) deadline(v target) time.Time { return v.budget.deadline(t.clock.Now()) }
