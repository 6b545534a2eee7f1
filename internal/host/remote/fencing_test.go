// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc/test/bufconn"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/remote/internal/fencing"
)

// shared is a host that several nodes connect to.
type shared struct {
	listener *bufconn.Listener
	clock    *clocktesting.FakeClock
	log      *strings.Builder
}

func share(t *testing.T) *shared {
	t.Helper()
	s := &shared{listener: bufconn.Listen(1 << 20), clock: clocktesting.NewFakeClock(time.Unix(1_800_000_000, 0)), log: &strings.Builder{}}
	server := NewServer(ServerOptions{
		Host: &fakeHost{facts: &host.Facts{}}, Runtime: nil, Clock: s.clock, Logger: slog.New(slog.NewTextHandler(s.log, nil)),
	})
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { _ = server.Serve(ctx, s.listener) })
	t.Cleanup(func() { cancel(); wg.Wait() })
	return s
}

// node is a process that sends its identity; "" sends none.
func (s *shared) node(t *testing.T, name string) host.Host {
	t.Helper()
	conn, err := NewConn(ConnOptions{
		Name: "host test", Node: func() string { return name },
		Dial: func(ctx context.Context) (net.Conn, error) { return s.listener.DialContext(ctx) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return NewClient(conn, clock.RealClock{})
}

func TestFencingRejectsOtherNodesAndNamesTheOwner(t *testing.T) {
	s := share(t)
	first, again, second, looker := s.node(t, "node a of cluster 1"), s.node(t, "node a of cluster 1"), s.node(t, "node a of cluster 2"), s.node(t, "")
	refused := func(by host.Host) {
		t.Helper()
		for range 3 {
			err := by.SetCgroupTiers(t.Context(), 2)
			if !errdefs.IsUnavailable(err) || !strings.Contains(err.Error(), "is owned by node a of cluster 1 (connected from ") || !strings.Contains(err.Error(), "), not by node a of cluster 2: stop one of the two") {
				t.Errorf("a second node: %v", err)
			}
		}
		if err := by.WatchPods(t.Context(), host.WatchRequest{}, func(host.PodsChanged) error { return nil }); !errdefs.IsUnavailable(err) {
			t.Errorf("a stream of a second node: %v", err)
		}
		if _, err := by.Facts(t.Context()); !errdefs.IsUnavailable(err) {
			t.Errorf("a second node would report Ready: %v", err)
		}
	}
	leads := func(by host.Host) {
		t.Helper()
		if err := by.SetCgroupTiers(t.Context(), 2); err != nil {
			t.Error(err)
		}
	}
	leads(first)
	refused(second)
	leads(again) // another process of the same node is admitted immediately
	s.clock.SetTime(s.clock.Now().Add(fencing.IdleTimeout - time.Second))
	refused(second)
	if err := first.SetCgroupTiers(t.Context(), 2); !errdefs.IsUnavailable(err) || !strings.Contains(err.Error(), "a newer process of node a of cluster 1 (connected from ") {
		t.Errorf("the process that was replaced: %v", err)
	}
	leads(again)
	if _, err := looker.Facts(t.Context()); err != nil {
		t.Errorf("a read-only caller: %v", err)
	}
	s.clock.SetTime(s.clock.Now().Add(fencing.IdleTimeout))
	leads(second)
	if err := again.SetCgroupTiers(t.Context(), 2); !errdefs.IsUnavailable(err) {
		t.Errorf("the previous one: %v", err)
	}
	if n := strings.Count(s.log.String(), "Rejected a node because another node owns this host"); n != 3 {
		t.Errorf("%d log lines report the rejected node: %s", n, s.log)
	}
}
