// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package bubble

import (
	"runtime"
	"sync"
	"testing"
	"time"
)

// TestSimultaneousTimersDoNotCrashRaceDetector fails by ending the process.
func TestSimultaneousTimersDoNotCrashRaceDetector(t *testing.T) {
	Test(t, func(*testing.T) {
		var wg sync.WaitGroup
		for range 8 {
			wg.Go(func() {
				for range 20_000 {
					<-time.After(0)
				}
			})
		}
		wg.Wait()
	})
}

func TestGOMAXPROCSIsRestoredAfterLastRelease(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	var l limit
	l.acquire()
	l.acquire()
	for _, want := range []int{1, 3} {
		l.release()
		if got := runtime.GOMAXPROCS(0); got != want {
			t.Errorf("GOMAXPROCS is %d with %d holders, want %d", got, l.holders, want)
		}
	}
}
