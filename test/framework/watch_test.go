// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/watch"
)

func TestVersionsDuringReturnsEachVersionAndStopsTheWatch(t *testing.T) {
	watcher := watch.NewFake()
	want := []*v1.Pod{{}, {}}
	got, err := VersionsDuring[*v1.Pod](watcher, func() {
		watcher.Add(want[0])
		watcher.Modify(want[1])
	})
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %d versions (%v), want both in order", len(got), err)
	}
	if !watcher.IsStopped() {
		t.Error("the watch is still open")
	}
}

func TestVersionsDuringReportsAnEarlyClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		watcher := watch.NewFake()
		_, err := VersionsDuring[*v1.Pod](watcher, func() {
			watcher.Stop()
			synctest.Wait()
		})
		if !errors.Is(err, errWatchClosed) {
			t.Errorf("got %v, want %v", err, errWatchClosed)
		}
	})
}

func TestVersionsDuringReportsAnErrorEvent(t *testing.T) {
	watcher := watch.NewFake()
	_, err := VersionsDuring[*v1.Pod](watcher, func() { watcher.Error(&apierrors.NewResourceExpired("too old").ErrStatus) })
	if !apierrors.IsResourceExpired(err) {
		t.Errorf("got %v, want the watch's error", err)
	}
}
