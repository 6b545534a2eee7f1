// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"sync/atomic"
	"testing"
	"time"
)

func TestUnreachablePodIsNotReadyUntilTheRuntimeResponds(t *testing.T) {
	for name, restarts := range map[string]bool{"one process": false, "restart during the outage": true} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				var unreachable atomic.Bool
				w.unreachable = unreachable.Load
				w.restart()
				w.api.create(testPod("a"))
				isReady := func() bool { return ready(w.api.get("a")) }
				w.eventually("ready", 10*time.Second, isReady)
				if w.cri.Cut(); restarts {
					w.restart()
				}
				unreachable.Store(true)
				w.eventually("not ready", 2*time.Second, func() bool { return !isReady() })
				unreachable.Store(false)
				if time.Sleep(time.Minute); isReady() {
					t.Error("the pod is ready although the runtime has not responded")
				}
				w.cri.Mend()
				w.eventually("ready again", 15*time.Second, isReady)
				if n := len(w.cri.Calls("StopContainer")); n != 0 {
					t.Errorf("%d containers were stopped", n)
				}
			})
		})
	}
}
