// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podstore

import (
	"slices"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

func newPod(uid types.UID, namespace string, created int64, deleted bool) *v1.Pod {
	pod := &v1.Pod{UID: uid, Namespace: namespace, Name: "p", CreationTimestamp: metav1.Unix(created, 0)}
	if deleted {
		pod.DeletionTimestamp = &pod.CreationTimestamp
	}
	return pod
}

func TestGetByName(t *testing.T) {
	for _, tt := range []struct {
		name string
		pods []*v1.Pod
		want types.UID
	}{
		{"empty store", nil, ""},
		{"other namespace", []*v1.Pod{newPod("a", "other", 1, false)}, ""},
		{"terminating pod", []*v1.Pod{newPod("a", "ns", 1, true)}, "a"},
		{"newest pod", []*v1.Pod{newPod("a", "ns", 1, false), newPod("b", "ns", 2, false)}, "b"},
		{"newest terminating pod", []*v1.Pod{newPod("a", "ns", 2, true), newPod("b", "ns", 1, true)}, "a"},
		{"older pod that is not terminating", []*v1.Pod{newPod("a", "ns", 1, false), newPod("b", "ns", 2, true)}, "a"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := New()
			for _, pod := range tt.pods {
				s.Put(pod)
			}
			if got, ok := s.GetByName("ns", "p"); ok != (tt.want != "") || ok && got.UID != tt.want {
				t.Errorf("GetByName = %v, %t, want UID %q", got, ok, tt.want)
			}
		})
	}
}

func TestDeleteClearsAdmissionStateButNotSeen(t *testing.T) {
	s := New()
	s.Put(newPod("a", "ns", 1, false))
	s.Put(newPod("b", "ns", 1, false))
	s.MarkRejected("a")
	s.MarkDeferred("a")
	s.Delete("a")
	if _, ok := s.Get("a"); ok || s.Rejected("a") || s.Deferred("a") || !s.Seen("a") {
		t.Errorf("desired %t, rejected %t, deferred %t, seen %t, want only seen", ok, s.Rejected("a"), s.Deferred("a"), s.Seen("a"))
	}
	pruned := s.PruneSeen(func(uid types.UID) bool { return uid == "a" })
	if left := s.ListSeen(func(types.UID) bool { return true }); !slices.Equal(pruned, []types.UID{"a"}) || !slices.Equal(left, []types.UID{"b"}) {
		t.Errorf("pruned %v and left %v, want a and b", pruned, left)
	}
}

func TestTakeDeferredClearsTheMark(t *testing.T) {
	s := New()
	s.MarkDeferred("a")
	if first, second := s.TakeDeferred("a"), s.TakeDeferred("a"); !first || second {
		t.Errorf("TakeDeferred = %t, then %t, want true, then false", first, second)
	}
}

func TestClaimOrphanSparesDesiredPods(t *testing.T) {
	s := New()
	s.Put(newPod("desired", "ns", 1, false))
	s.ClaimOrphan("desired", func() { t.Error("a desired pod was killed") })
	killed := false
	s.ClaimOrphan("orphan", func() {
		killed = true
		if s.mu.TryRLock() {
			s.mu.RUnlock()
			t.Error("the store is not locked during the kill")
		}
	})
	if !killed || !s.Seen("orphan") {
		t.Errorf("killed %t, seen %t, want both", killed, s.Seen("orphan"))
	}
}

func TestVersionChangesWithTheDesiredPods(t *testing.T) {
	s := New()
	put := func() { s.Put(newPod("a", "ns", 1, false)) }
	for i, change := range []func(){put, put, func() { s.Delete("a") }} {
		before := s.Version()
		change()
		if s.Version() == before {
			t.Errorf("change %d kept the version %d", i, before)
		}
	}
}
