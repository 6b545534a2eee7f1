// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pleg

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/test/fakecri"
)

func TestOverdueRetryIsNotPostponed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		runtime := fakecri.Start(t, fakecri.Options{}).Client()
		p := New(Options{Logger: slog.New(slog.DiscardHandler), Clock: clock.RealClock{}, Runtime: runtime, Batches: batch.Unbatched(runtime)})
		l := newLoop(p)
		l.retryDue = p.o.Clock.NewTimer(maxRetryDelay)
		l.retries["a"] = &retry{at: time.Now()}
		l.retryLater("b", nil)
		begin := time.Now()
		<-l.retryDue.C()
		if took := time.Since(begin); took > 0 {
			t.Errorf("the next retry comes after %s, want at once", took)
		}
	})
}
