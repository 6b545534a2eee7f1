// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestOwnershipChangeOutlivesItsCallerAndIsJoined(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g tasks
		runs, key := 0, taskKey{"u", "v"}
		long := func() (task, error) {
			return func(ctx context.Context) error {
				runs++
				select {
				case <-time.After(5 * time.Minute):
					return nil
				case <-ctx.Done():
					return ctx.Err()
				}
			}, nil
		}
		for try := 1; ; try++ {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			err := g.join(ctx, key, long)
			cancel()
			if err == nil && try == 3 && runs == 1 {
				break
			}
			if !errors.Is(err, context.DeadlineExceeded) || try == 3 {
				t.Fatalf("attempt %d: %v, started %d times", try, err, runs)
			}
		}
		ended := make(chan error, 1)
		go func() { ended <- g.join(t.Context(), key, long) }()
		synctest.Wait()
		g.stop(t.Context(), "another")
		if len(g.running) != 1 {
			t.Error("removing another pod cancels it")
		}
		g.stop(t.Context(), "u")
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Errorf("when its pod is removed: %v", err)
		}
	})
}
