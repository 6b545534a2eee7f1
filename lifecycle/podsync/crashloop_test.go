// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/fakecri"
)

func TestCrashLoopBackOffReportsRetryTime(t *testing.T) {
	scenario(t, func(t *testing.T, rt *fakecri.Runtime) {
		b := newBench(rt, v1.RestartPolicyAlways, "web,side")
		b.mustSync(t)
		b.exit(t, "web", 1)
		b.mustSync(t) // the first restart is immediate
		b.wantRecords(t, "web/0 exited", "side/0 running", "web/1 running")
		b.exit(t, "web", 1)
		ended := time.Now()
		b.events.take()
		r := b.sync(t)
		if r.Err == nil || !r.BackoffUntil.Equal(ended.Add(10*time.Second)) {
			t.Errorf("result %+v, want a back-off until 10s after the exit", r)
		}
		b.wantEvents(t, "BackOff spec.containers{web}: Back-off restarting failed container web in pod shop_default(uid-1)")
		b.wantWaiting(t, "web", "CrashLoopBackOff", "back-off 10s restarting failed container=web pod=shop_default(uid-1)")
		time.Sleep(10 * time.Second)
		b.mustSync(t)
		b.wantWaiting(t, "web", "", "")
		b.wantRecords(t, "web/0 exited", "side/0 running", "web/1 exited", "web/2 running")
	})
}

func TestCrashLoopBackOffIgnoresHostClock(t *testing.T) {
	for _, skew := range []time.Duration{time.Hour, -time.Hour} {
		t.Run(skew.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := newBench(fakecri.Start(t, fakecri.Options{Skew: skew}), v1.RestartPolicyAlways, "web")
				b.mustSync(t)
				b.exit(t, "web", 1)
				b.mustSync(t)
				time.Sleep(3 * time.Second)
				b.exit(t, "web", 1)
				ended := time.Now()
				time.Sleep(time.Second)
				if r := b.sync(t); !r.BackoffUntil.Equal(ended.Add(10 * time.Second)) {
					t.Errorf("back-off until %s, want 10s after the exit at %s", r.BackoffUntil, ended)
				}
			})
		})
	}
}

func TestEarliestBackoffIsReturned(t *testing.T) {
	for _, order := range [][]string{{"web", "side"}, {"side", "web"}} {
		t.Run(order[0]+" ended first", func(t *testing.T) {
			scenario(t, func(t *testing.T, rt *fakecri.Runtime) {
				b := newBench(rt, v1.RestartPolicyAlways, "web,side")
				b.mustSync(t)
				b.exit(t, "web", 1)
				b.exit(t, "side", 1)
				b.mustSync(t)
				b.exit(t, order[0], 1)
				first := time.Now()
				time.Sleep(3 * time.Second)
				b.exit(t, order[1], 1)
				if r := b.sync(t); !r.BackoffUntil.Equal(first.Add(10 * time.Second)) {
					t.Errorf("back-off until %s, want %s", r.BackoffUntil, first.Add(10*time.Second))
				}
			})
		})
	}
}
