// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podworker

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
)

func TestEachNewCauseOfAFailingStepIsLoggedOnce(t *testing.T) {
	var log strings.Builder
	workers := &Workers{opts: Options{Logger: slog.New(slog.NewTextHandler(&log, nil))}}
	wk := &worker{}
	for _, cause := range []string{"the link is down", "the sandbox does not stop"} {
		workers.logFailure(wk, job{}, errors.New(cause))
		workers.logFailure(wk, job{}, errors.New(cause))
		if n := strings.Count(log.String(), cause); n != 1 {
			t.Errorf("the log has %q %d times", cause, n)
		}
	}
}
