// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"errors"
	"math"
	"testing"
	"time"

	"github.com/containerd/errdefs"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/test/poll"
)

func TestWatchFailsIfAPodLacksItsDigest(t *testing.T) {
	fake := &fakeHost{watch: func(_ context.Context, changed func(host.PodsChanged) error) error {
		return changed(host.PodsChanged{UIDs: []types.UID{"a"}})
	}}
	err := connect(t, fake, nil).client.WatchPods(t.Context(), host.WatchRequest{}, func(pods host.PodsChanged) error {
		t.Errorf("delivered %+v", pods)
		return nil
	})
	if !errdefs.IsInternal(err) {
		t.Errorf("got %v, want Internal", err)
	}
}

func TestWatchDeliversPodsInOrder(t *testing.T) {
	want := []host.PodsChanged{
		{UIDs: []types.UID{"a", "b"}, Digests: []uint64{math.MaxUint64, 0}, Digest: math.MaxUint64}, {Digest: 0},
		{UIDs: []types.UID{"c"}, Digests: []uint64{2}, Digest: 1},
	}
	fake := &fakeHost{watch: func(_ context.Context, changed func(host.PodsChanged) error) error {
		for _, pods := range want {
			if err := changed(pods); err != nil {
				return err
			}
		}
		return errdefs.ErrUnavailable
	}}
	l := connect(t, fake, nil)
	req := host.WatchRequest{Labels: map[string]string{"k": "v", "k2": ""}, DigestPeriod: 1500 * time.Millisecond}
	var got []host.PodsChanged
	err := l.client.WatchPods(t.Context(), req, func(pods host.PodsChanged) error {
		got = append(got, pods)
		return nil
	})
	if !errdefs.IsUnavailable(err) {
		t.Errorf("returned %v", err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]any{req}, fake.asked); diff != "" {
		t.Errorf("request: %s", diff)
	}
}

// endlessWatch sends one message and blocks until its caller is gone.
func endlessWatch(ended chan<- struct{}) *fakeHost {
	return &fakeHost{watch: func(ctx context.Context, changed func(host.PodsChanged) error) error {
		defer func() { ended <- struct{}{} }()
		if err := changed(host.PodsChanged{}); err != nil {
			return err
		}
		<-ctx.Done()
		return ctx.Err()
	}}
}

func TestServerShutdownCancelsWatchesAndCompletesOtherCalls(t *testing.T) {
	begun, watchEnded := make(chan struct{}, 2), make(chan struct{}, 1)
	// The runtime responds only after the watch has ended, which is too late if the watch lasts for the grace period.
	runtime := startBackend(t, &backend{answer: func(_ string, stream grpc.ServerStream) error {
		begun <- struct{}{}
		<-watchEnded
		return stream.SendMsg(&runtimeapi.ExecSyncResponse{})
	}})
	l := connect(t, endlessWatch(watchEnded), runtime)
	watched, executed := make(chan error, 1), make(chan error, 1)
	go func() {
		watched <- l.client.WatchPods(t.Context(), host.WatchRequest{}, func(host.PodsChanged) error {
			begun <- struct{}{}
			return nil
		})
	}()
	go func() {
		executed <- second(runtimeapi.NewRuntimeServiceClient(l.conn).ExecSync(t.Context(), &runtimeapi.ExecSyncRequest{}))
	}()
	<-begun
	<-begun
	l.stop()
	if err := <-watched; !errdefs.IsUnavailable(err) {
		t.Errorf("the watch returned %v", err)
	}
	if err := <-executed; err != nil {
		t.Errorf("the call returned %v", err)
	}
}

func TestWatchTerminatesOnBothSides(t *testing.T) {
	ended := make(chan struct{}, 1)
	l := connect(t, endlessWatch(ended), nil)
	broken := errors.New("broken")
	for _, test := range []struct {
		name string
		end  func(cancel func()) error
		want func(error) bool
	}{
		{"receiver fails", func(func()) error { return broken }, func(err error) bool { return errors.Is(err, broken) }},
		{"receiver leaves", func(cancel func()) error { cancel(); return nil },
			func(err error) bool { return errors.Is(err, context.Canceled) && !errdefs.IsUnavailable(err) }},
		{"link breaks", func(func()) error { l.cut(); return nil }, errdefs.IsUnavailable},
		{"host stops", func(func()) error { go l.stop(); return nil }, errdefs.IsUnavailable},
	} {
		t.Run(test.name, func(t *testing.T) { watchUntil(t, l, ended, test.end, test.want) })
	}
}

func watchUntil(t *testing.T, l *link, ended <-chan struct{}, end func(cancel func()) error, want func(error) bool) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var err error
	poll.Until(t, pollTimeout, "the host is reached", func() bool {
		reached := false
		err = l.client.WatchPods(ctx, host.WatchRequest{}, func(host.PodsChanged) error {
			reached = true
			return end(cancel)
		})
		return reached
	})
	if !want(err) {
		t.Errorf("returned %v", err)
	}
	<-ended
}
