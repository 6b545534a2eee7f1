// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package orphan

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
)

func TestRetryDue(t *testing.T) {
	now := time.Now()
	later := now.Add(time.Second)
	for _, tt := range []struct {
		name          string
		retry         retry
		running, want bool
	}{
		{"no earlier failure", retry{}, false, true},
		{"stopped pod within the delay", retry{at: later}, false, false},
		{"running pod within the delay", retry{at: later, running: true}, true, false},
		{"delay elapsed", retry{at: now, running: true}, true, true},
		{"container started after a failed removal", retry{at: later}, true, true},
		{"pod exited after a failed stop", retry{at: later, running: true}, false, true},
	} {
		if got := tt.retry.due(tt.running, now); got != tt.want {
			t.Errorf("%s: due = %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestReplaces(t *testing.T) {
	pod := &v1.Pod{UID: "new", Namespace: "ns", Name: "p"}
	for _, tt := range []struct {
		name   string
		change func(*pleg.PodRecord)
		want   bool
	}{
		{"running static pod of the same name", func(*pleg.PodRecord) {}, true},
		{"same UID", func(p *pleg.PodRecord) { p.UID = "new" }, false},
		{"other name", func(p *pleg.PodRecord) { p.Name = "other" }, false},
		{"other namespace", func(p *pleg.PodRecord) { p.Namespace = "other" }, false},
		{"stopped", func(p *pleg.PodRecord) { p.Running = false }, false},
		{"not static", func(p *pleg.PodRecord) { p.Static = false }, false},
	} {
		old := pleg.PodRecord{UID: "old", Namespace: "ns", Name: "p", Running: true, Static: true}
		tt.change(&old)
		if got := replaces(pod, old); got != tt.want {
			t.Errorf("%s: replaces = %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestConfirmDeleted(t *testing.T) {
	for _, tt := range []struct {
		name             string
		live             *v1.Pod
		err              error
		deleted, delayed bool
	}{
		{name: "not found", err: errdefs.ErrNotFound, deleted: true},
		{name: "recreated with another UID", live: &v1.Pod{UID: "b"}, deleted: true},
		{name: "still exists", live: &v1.Pod{UID: "a"}},
		{name: "API server unavailable", err: errdefs.ErrUnavailable, delayed: true},
	} {
		m := New(Options{
			GetLive: func(context.Context, string, string) (*v1.Pod, error) { return tt.live, tt.err },
			Clock:   clock.RealClock{}, Logger: slog.New(slog.DiscardHandler),
		})
		deleted := m.confirmDeleted(t.Context(), pleg.PodRecord{UID: "a"})
		if _, delayed := m.retries["a"]; deleted != tt.deleted || delayed != tt.delayed {
			t.Errorf("%s: deleted %t and delayed %t, want %t and %t", tt.name, deleted, delayed, tt.deleted, tt.delayed)
		}
	}
}
