// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package prestop

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestWithHooksDelaysTheCancellation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		parent, signal := context.WithCancel(t.Context())
		outer, cancelOuter := WithHooks(parent)
		defer cancelOuter()
		inner, cancelInner := WithHooks(outer)
		defer cancelInner()
		Register(inner, func(context.Context) { time.Sleep(time.Second) })
		start := time.Now()
		signal()
		<-outer.Done()
		if took := time.Since(start); took != time.Second {
			t.Errorf("the outer context ended after %v, want the duration of the hook", took)
		}
	})
}

func TestInnerCancellationRemovesTheHook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		parent, signal := context.WithCancel(t.Context())
		outer, cancelOuter := WithHooks(parent)
		defer cancelOuter()
		claim, release := context.WithCancel(outer)
		inner, cancelInner := WithHooks(claim)
		defer cancelInner()
		Register(inner, func(context.Context) { t.Error("the hook of a canceled context ran") })
		release()
		synctest.Wait()
		signal()
		<-outer.Done()
	})
}
