// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package bubble

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
)

// Test is [synctest.Test].
func Test(t *testing.T, f func(*testing.T)) {
	t.Helper()
	if timersShareRaceContext {
		oneProcessor.acquire()
		defer oneProcessor.release()
	}
	synctest.Test(t, f) //nolint:forbidigo // the one call that all others go through
}

var oneProcessor limit

// limit keeps GOMAXPROCS at 1 while it has a holder.
type limit struct {
	mu      sync.Mutex
	holders int
	before  int // GOMAXPROCS before the first acquire
}

func (l *limit) acquire() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holders++; l.holders == 1 {
		l.before = runtime.GOMAXPROCS(1)
	}
}

func (l *limit) release() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holders--; l.holders == 0 {
		runtime.GOMAXPROCS(l.before)
	}
}
