// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poll

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"testing"
	"time"
)

func TestPauseGrowsWithTheWaitAndTheCheck(t *testing.T) {
	for _, tc := range []struct {
		name                string
		waited, check, want time.Duration
	}{
		{"first cheap check", 0, time.Microsecond, time.Millisecond},
		{"first request", 0, 3 * time.Millisecond, 30 * time.Millisecond},
		{"first command", 0, time.Second, 500 * time.Millisecond},
		{"long wait for a cheap check", time.Hour, time.Millisecond, 500 * time.Millisecond},
		{"10 s of commands", 10 * time.Second, time.Second, time.Second},
		{"long wait for a command", time.Hour, time.Second, 3 * time.Second},
	} {
		if got := pause(tc.waited, tc.check); got != tc.want {
			t.Errorf("%s: the pause is %v, want %v", tc.name, got, tc.want)
		}
	}
}

func TestUntilReturnsAfterTheFirstSuccess(t *testing.T) {
	calls := 0
	Until(t, time.Minute, "the third call", func() bool {
		calls++
		return calls == 3
	})
	if calls != 3 {
		t.Errorf("the check ran %d times, want 3", calls)
	}
}

// fatalRecorder ends its goroutine at Fatalf, as a test does.
type fatalRecorder struct {
	testing.TB
	message chan string
}

func (r fatalRecorder) Fatalf(format string, args ...any) {
	r.message <- fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestEventuallyReportsTheLastErrorAfterTheTimeout(t *testing.T) {
	recorder := fatalRecorder{TB: t, message: make(chan string, 1)}
	var wait sync.WaitGroup
	wait.Go(func() {
		Eventually(recorder, 0, "a response", func() error { return errors.New("connection refused") })
	})
	wait.Wait()
	if got, want := <-recorder.message, "a response: not within 0s: connection refused"; got != want {
		t.Errorf("the message is %q, want %q", got, want)
	}
}
