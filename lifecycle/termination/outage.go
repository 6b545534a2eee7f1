// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"context"
	"fmt"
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
	begun := t.opts.Clock.Now()
	b.renew(begun)
	stop := backoff.Repeat(ctx, t.opts.Clock, leaseTime/2, leaseTime/2, func() { b.renew(t.opts.Clock.Now()) })
	err := step()
	stop()
	now := t.opts.Clock.Now()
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
	now := t.opts.Clock.Now()
	if t.opts.LastSeen == nil {
		return now
	}
	return earlier(later(t.opts.LastSeen(), begun), now)
}

// checkLink must precede a stop signal that only a timer has triggered, because a short grace period can expire before a call fails on a
// silent link. It returns Unavailable if the link is down. If the link had stalled, it refunds that time, but none before begun.
func (t *Terminator) checkLink(ctx context.Context, v target, begun time.Time) error {
	silentSince := t.silentSince(begun)
	sentAt := t.opts.Clock.Now()
	timed, cancel := context.WithTimeout(ctx, linkCheckTimeout)
	defer cancel()
	_, err := t.opts.Runtime.ContainerStatus(timed, v.container.ID)
	if errdefs.IsUnavailable(err) || ctx.Err() != nil && err != nil {
		return fmt.Errorf("checking container %q: %w", v.container.Name, err)
	}
	if now := t.opts.Clock.Now(); err == nil && now.Sub(sentAt) > leaseTime {
		v.budget.suspend(silentSince, now, 0)
	}
	return nil
}

// deadline returns when the target must be killed, if no further time is lost.
func (t *Terminator) deadline(v target) time.Time { return v.budget.deadline(t.opts.Clock.Now()) }
