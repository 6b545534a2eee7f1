// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package keylock

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestLockWaitsOnlyForSharedKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var locks Locks[string]
		lock := func(keys ...string) (func(), error) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			return locks.Lock(ctx, keys...)
		}
		unlock, _ := lock("a", "b", "a")
		if _, err := lock("c", "b"); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("locking a held key: %v", err)
		}
		if _, err := lock("c"); err != nil {
			t.Fatalf("a failed Lock kept a key: %v", err)
		}
		time.AfterFunc(time.Second, unlock)
		if _, err := lock("b", "a"); err != nil {
			t.Fatalf("locking released keys: %v", err)
		}
	})
}

func TestLockSerializesHoldersOfOneKey(t *testing.T) {
	var locks Locks[string]
	var all sync.WaitGroup
	changes := 0 // the race detector reports concurrent increments
	for range 100 {
		all.Go(func() {
			unlock, _ := locks.Lock(t.Context(), "a")
			defer unlock()
			changes++
		})
	}
	all.Wait()
	if changes != 100 || len(locks.held) != 0 {
		t.Errorf("%d changes and %d remaining locks, want 100 and 0", changes, len(locks.held))
	}
}
