// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poll

import (
	"errors"
	"testing"
	"time"
)

// ErrNotYet is the error of a check that has not succeeded yet and has no details.
var ErrNotYet = errors.New("not yet")

const (
	minPause = time.Millisecond
	// maxPause bounds how late a wait ends, unless both the check and the wait are long. Then the bound is maxLongPause.
	maxPause     = 500 * time.Millisecond
	maxLongPause = 3 * time.Second
)

// Eventually waits until check returns nil. After the timeout, it stops the test with the last error.
func Eventually(t testing.TB, timeout time.Duration, what string, check func() error) {
	t.Helper()
	begin := time.Now()
	for {
		attempt := time.Now()
		err := check()
		if err == nil {
			return
		}
		if time.Since(begin) > timeout {
			t.Fatalf("%s: not within %v: %v", what, timeout, err)
		}
		time.Sleep(pause(time.Since(begin), time.Since(attempt)))
	}
}

// Until is [Eventually] for a condition that has no details to report.
func Until(t testing.TB, timeout time.Duration, what string, condition func() bool) {
	t.Helper()
	Eventually(t, timeout, what, func() error {
		if !condition() {
			return ErrNotYet
		}
		return nil
	})
}

// pause grows with the wait and with the duration of the check, so that polling leaves the CPU to what the test waits for.
func pause(waited, check time.Duration) time.Duration {
	byWait, byCheck := waited/10, 10*check
	short := min(max(byWait, byCheck, minPause), maxPause)
	long := min(byWait, byCheck, maxLongPause)
	return max(short, long)
}
