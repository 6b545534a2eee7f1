// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// share returns running Sessions with one Account, each with a peer of its own that runs accept. Without accept, the peers are silent.
func share(t *testing.T, account *Account, count int, accept func(*Flow)) (callers []*end) {
	for range count {
		e := &end{ctx: t.Context(), in: make(chan *networkpb.Batch), out: make(chan *networkpb.Batch)}
		e.Session = NewSession(e, Options{Account: account, Metrics: NewMetrics(nil), Clock: clock.RealClock{}})
		go func() { _ = e.Run(e.ctx) }()
		if accept != nil {
			start(t, e.out, e.in, PeerLimits, accept)
		}
		callers = append(callers, e)
	}
	return callers
}

func TestSharedAccountLimitsMemoryAndStalledFlows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limits := Limits{Flows: 1000, PodFlows: 500, Stalled: 10, Budget: 1 << 20}
		callers := share(t, NewAccount(limits), 8, func(f *Flow) {
			f.Confirm()
			_ = f.Send([]byte("unread"))
			<-f.Context().Done()
		})
		var flows []*Flow
		for i := range 64 {
			flows = append(flows, callers[i%len(callers)].open(t, 1, holdPort))
		}
		if used := callers[0].budgetUsed(); used == 0 || used > limits.Budget/2 {
			t.Errorf("one source holds %d bytes, want up to half of %d", used, limits.Budget)
		}
		other := callers[0].open(t, 2, holdPort)
		time.Sleep((stalledSweeps + 2) * sweepPeriod)
		synctest.Wait()
		for i, f := range flows {
			if open := f.Context().Err() == nil; open != (i < limits.Stalled-1) {
				t.Errorf("stalled flow %d is open: %t", i, open)
			}
			f.Close()
		}
		if other.Context().Err() != nil {
			t.Error("the flow of another source was aborted")
		}
		other.Close()
		a := other.session.account
		a.mu.Lock()
		defer a.mu.Unlock()
		if a.total != (usage{}) || len(a.sources)+len(a.stalled) > 0 {
			t.Errorf("the closed flows left %+v, %d sources and %d stalled flows", a.total, len(a.sources), len(a.stalled))
		}
	})
}

func TestUnresponsivePeerDoesNotExhaustASharedAccount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		account := NewAccount(Limits{Flows: 160, PodFlows: 100})
		silent, healthy := share(t, account, 1, nil)[0], share(t, account, 1, hold)[0]
		time.Sleep(maxPongTimeout)
		for range 160 / unresponsiveShare {
			silent.open(t, 1, holdPort)
		}
		if _, err := silent.Open(target(1, holdPort)); !errors.Is(err, AbortError(networkpb.Reason_REASON_LINK_DOWN)) {
			t.Errorf("a further flow to the silent peer got %v", err)
		}
		for range 100 - 160/unresponsiveShare {
			healthy.open(t, 1, holdPort)
		}
	})
}

func TestDatagramFlowReplacesOneOfAnotherSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		callers := share(t, NewAccount(Limits{Flows: 100, PodFlows: 2, Budget: 1 << 20}), 3, hold)
		oldest, second := callers[0].ping(t, 1, holdPort), callers[1].ping(t, 1, holdPort)
		callers[2].ping(t, 1, holdPort)
		if oldest.Context().Err() == nil || second.Context().Err() != nil {
			t.Errorf("the oldest flow closed with %v and the second with %v, want only the oldest to close", oldest.Context().Err(), second.Context().Err())
		}
	})
}

func TestFewDatagramFlowsWaitForACongestedPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const flows, limit = 20, 3
		var finished atomic.Int64
		for _, caller := range share(t, NewAccount(Limits{Flows: 100, PodFlows: 100, Blocked: limit}), flows, nil) {
			f := caller.ping(t, 1, holdPort)
			go func() {
				for range 100 {
					_ = f.Send(make([]byte, 1400))
				}
				finished.Add(1)
			}()
			synctest.Wait()
		}
		if waiting := flows - finished.Load(); waiting != limit {
			t.Errorf("%d flows wait, want %d", waiting, limit)
		}
	})
}
