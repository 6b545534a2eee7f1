// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package rotation

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/pool/store"
	"github.com/tombolo-dev/tombolo/internal/protocol/poolca"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

const pollPeriod = time.Second

// Rotation is one run of the command. Start and Finish can be interrupted and repeated at any point.
type Rotation struct {
	Pool  string
	Store *store.Store
	// Timeout bounds each wait.
	Timeout time.Duration
	Clock   clock.Clock
	// Out receives the progress and the result.
	Out io.Writer
}

// Start begins a rotation unless one is in progress, and waits until the connected hosts have moved.
func (r Rotation) Start(ctx context.Context) error {
	var trust store.Trust
	err := r.Store.UpdateSecret(ctx, func(secret *v1.Secret) (_ bool, err error) {
		if trust, err = r.Store.TrustOf(secret); err != nil {
			return false, err
		}
		if trust, err = trust.WithNext(r.Clock.Now()); err != nil {
			return false, err
		}
		return trust.WriteTo(secret), nil
	})
	if err != nil {
		return err
	}
	next := store.IDOf(trust.Next)
	fmt.Fprintf(r.Out, "Pool %s is replacing its CA %s with %s.\n", r.Pool, store.IDOf(trust.CA), next)
	if !trust.Moving {
		if err := r.awaitPods(ctx, next, "accept the new CA"); err != nil {
			return err
		}
		err := r.update(ctx, next, func(trust store.Trust) store.Trust {
			trust.Moving = true
			return trust
		})
		if err != nil {
			return err
		}
	}
	return r.awaitHosts(ctx, next)
}

// update changes the CAs in the Secret, provided that it still has the rotation to next.
func (r Rotation) update(ctx context.Context, next poolca.ID, change func(store.Trust) store.Trust) error {
	return r.Store.UpdateSecret(ctx, func(secret *v1.Secret) (bool, error) {
		trust, err := r.rotationIn(secret, next)
		if err != nil {
			return false, err
		}
		return change(trust).WriteTo(secret), nil
	})
}

// rotationIn returns the CAs in secret, or an error unless it has the rotation to next.
func (r Rotation) rotationIn(secret *v1.Secret, next poolca.ID) (store.Trust, error) {
	trust, err := r.Store.TrustOf(secret)
	if err == nil && store.IDOf(trust.Next) != next {
		err = fmt.Errorf("the pool's Secret no longer has this rotation: repeat the command: %w", errdefs.ErrFailedPrecondition)
	}
	return trust, err
}

// await reads the slots until done returns true or the timeout has passed, and returns the last result.
func (r Rotation) await(ctx context.Context, done func([]store.Slot) bool) ([]store.Slot, error) {
	for start := r.Clock.Now(); ; {
		slots, err := r.Store.Slots(ctx)
		if err != nil || done(slots) || r.Clock.Since(start) >= r.Timeout {
			return slots, err
		}
		if !backoff.Sleep(ctx, r.Clock, pollPeriod) {
			return nil, context.Cause(ctx)
		}
	}
}

// awaitPods waits until each pod has next as its next CA. what completes the sentences about that.
func (r Rotation) awaitPods(ctx context.Context, next poolca.ID, what string) error {
	slots, err := r.await(ctx, func(slots []store.Slot) bool { return len(laggingPods(r.Pool, slots, next)) == 0 })
	if err != nil {
		return err
	}
	if lagging := laggingPods(r.Pool, slots, next); len(lagging) > 0 {
		return fmt.Errorf("the node pods of %s do not %s after %s: check that they are running, and repeat the command",
			strings.Join(lagging, ", "), what, r.Timeout)
	}
	fmt.Fprintf(r.Out, "All node pods %s.\n", what)
	return nil
}

// awaitHosts reports the progress until no further host is about to move, and then the next step.
func (r Rotation) awaitHosts(ctx context.Context, next poolca.ID) error {
	reported := ""
	slots, err := r.await(ctx, func(slots []store.Slot) bool {
		obstacles, hosts := obstaclesIn(slots, next), len(hostsOf(slots))
		if line := fmt.Sprintf("%d of %d hosts have moved.", hosts-len(obstacles), hosts); line != reported {
			reported = line
			fmt.Fprintln(r.Out, line)
		}
		return !slices.ContainsFunc(obstacles, func(o obstacle) bool { return o.transient })
	})
	if err != nil {
		return err
	}
	for _, o := range obstaclesIn(slots, next) {
		fmt.Fprintln(r.Out, " ", o)
	}
	r.reportRestored(slots)
	tokens, err := r.Store.Tokens(ctx)
	if err != nil {
		return err
	}
	if ids := r.usableIDs(oldTokens(tokens, next)); ids != "" {
		fmt.Fprintf(r.Out, "Replace the join lines of these tokens, which stop working when you finish: %s\n", ids)
	}
	_, err = fmt.Fprintln(r.Out, "Back up the pool's Secret again, because earlier backups lack the new CA.\n"+
		"The old key stays valid until you repeat this command with --finish.")
	return err
}

func (r Rotation) reportRestored(slots []store.Slot) {
	if names := restoredHosts(slots); len(names) > 0 {
		fmt.Fprintf(r.Out, "The pool knows these hosts only by a certificate, which the old key can forge. Revoke any that is not yours: %s\n",
			strings.Join(names, ", "))
	}
}

// usableIDs lists the tokens with which a person can still add a machine.
func (r Rotation) usableIDs(tokens []store.Token) string {
	var ids []string
	for _, token := range tokens {
		if token.Machine() == "" && isUsable(token, r.Clock.Now()) {
			ids = append(ids, token.ID)
		}
	}
	return strings.Join(ids, ", ")
}
