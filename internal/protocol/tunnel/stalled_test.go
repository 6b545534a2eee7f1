// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"math"
	"slices"
	"testing"
	"testing/synctest"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// chartMemory is the Go runtime's limit in a pod with the chart's memory limit.
const chartMemory = 384 << 20

func gatewayAccount(memory int64) *Account {
	general, _ := NewGatewayAccounts(memory)
	return general
}

// sessionOf returns a Session with a host that neither sends nor sweeps by itself.
func sessionOf(account *Account, host string) *Session {
	return NewSession(nil, Options{Account: account, Host: host, Metrics: NewMetrics(nil), Clock: clock.RealClock{}})
}

// addFlows adds up to count idle flows of a pod, which the peer has opened.
func addFlows(s *Session, pod byte, count int) (flows []*Flow) {
	for range count {
		s.nextID += 2
		f := s.add(s.nextID, target(pod, holdPort), false)
		if f == nil {
			break
		}
		flows = append(flows, f)
	}
	return flows
}

// pause adds flows whose readers return no credit.
func pause(t *testing.T, s *Session, pod byte, count int) []*Flow {
	t.Helper()
	flows := addFlows(s, pod, count)
	if len(flows) != count {
		t.Fatalf("%d of %d flows were admitted", len(flows), count)
	}
	for _, f := range flows {
		f.credit = 0
	}
	return flows
}

// settle sweeps the Sessions in turns until they have found their stalled flows. Like a relay, it closes the flows that were reset.
func settle(sessions ...*Session) {
	for range stalledSweeps + 2 {
		for _, s := range sessions {
			s.sweep()
			for _, f := range s.Flows() {
				if f.Context().Err() != nil {
					f.Close()
				}
			}
		}
	}
}

func countOpen(flows []*Flow) int { return len(flows) - countAborted(flows) }

func TestPausedDownloadsThroughAGatewayStay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := Pipe(t.Context())
		toGateway := NewSession(near, Options{Limits: LastHopLimits, Metrics: NewMetrics(nil), Clock: clock.RealClock{}})
		gateway := NewSession(far, Options{
			Account: gatewayAccount(chartMemory), Metrics: NewMetrics(nil), Clock: clock.RealClock{},
			Accept: func(f *Flow) {
				f.Confirm()
				flood(f)
			},
		})
		for _, s := range []*Session{toGateway, gateway} {
			go func() { _ = s.Run(t.Context()) }()
		}
		host, _ := connect(t, StreamLimits, StreamLimits, func(f *Flow) { f.Forward(toGateway.Open, f.Target) })
		var downloads []*Flow
		for range 600 {
			downloads = append(downloads, host.open(t, 1, holdPort))
		}
		elapse(3 * stalledSweeps * sweepPeriod)
		if n := countAborted(downloads); n > 0 {
			t.Errorf("%d of %d paused downloads were reset", n, len(downloads))
		}
		gateway.mu.Lock()
		defer gateway.mu.Unlock()
		if n := len(gateway.account.stalled); n != len(downloads) {
			t.Errorf("%d flows are stalled at the gateway, want %d", n, len(downloads))
		}
	})
}

func TestEveryHopKeepsTheStalledFlowsOfAHost(t *testing.T) {
	for hop, account := range map[string]*Account{
		"the link":            NewAccount(StreamLimits),
		"to another node":     NewAccount(CallerStreamLimits),
		"the node's port":     NewAccount(PeerLimits),
		"to the gateways":     NewAccount(LastHopLimits),
		"the gateway's total": gatewayAccount(chartMemory),
	} {
		s := sessionOf(account, "")
		flows := pause(t, s, 1, 1500)
		settle(s)
		if n := countAborted(flows); n > 0 {
			t.Errorf("%s: %d of %d flows were reset", hop, n, len(flows))
		}
	}
}

// TestPausedReadersGetMostOfAGatewaysMemory pins the figures of docs/network.md.
func TestPausedReadersGetMostOfAGatewaysMemory(t *testing.T) {
	for name, c := range map[string]struct {
		memory                int64
		idle, datagrams, want int
		bothDirections        bool
	}{
		"the chart's limit": {memory: chartMemory, want: 2127},
		"no limit":          {memory: math.MaxInt64, want: 2127},
		"twice the limit":   {memory: 2 * chartMemory, want: 2200},
		"half the limit":    {memory: chartMemory / 2, want: 898},
		"idle flows":        {memory: chartMemory, idle: 4000, want: 1527},
		"UDP flows":         {memory: chartMemory, datagrams: 2000, want: 1827},
		"both directions":   {memory: chartMemory, bothDirections: true, want: 1063},
	} {
		general, datagrams := NewGatewayAccounts(c.memory)
		s := sessionOf(general, "a")
		flows := pause(t, s, 1, 2200)
		if c.bothDirections {
			broadcast(t, s, flows)
		}
		idle := addFlows(s, 2, c.idle)
		udp := sessionOf(datagrams, "a")
		for id := range c.datagrams {
			udp.add(uint64(id), udpTarget(3, holdPort), true)
		}
		settle(s)
		if open := countOpen(flows); open != c.want || countOpen(idle) != c.idle {
			t.Errorf("%s: %d paused and %d idle flows are open, want %d and %d", name, open, countOpen(idle), c.want, c.idle)
		}
	}
}

func TestOneHostCannotTakeAllFlowsOfAGateway(t *testing.T) {
	s := sessionOf(gatewayAccount(chartMemory), "a")
	for pod := range byte(100) {
		addFlows(s, pod, 100)
	}
	if got, want := len(s.flows), 8064*7/8; got != want {
		t.Errorf("the host got %d flows, want %d", got, want)
	}
}

func TestHostsShareTheStalledFlowsEqually(t *testing.T) {
	account := NewAccount(Limits{Flows: 1000, PodFlows: 1000, Stalled: 90})
	// The greedy host is the first to pause, and spreads its flows over many pods and two connections.
	greedy := []*Session{sessionOf(account, "greedy"), sessionOf(account, "greedy")}
	var first []*Flow
	for pod := range byte(90) {
		first = append(first, pause(t, greedy[pod%2], pod, 1)...)
	}
	settle(greedy...)
	if n := countAborted(first); n > 0 {
		t.Fatalf("%d flows were reset while no other host needed its share", n)
	}

	modest, busy := sessionOf(account, "modest"), sessionOf(account, "busy")
	second, third := pause(t, modest, 100, 20), pause(t, busy, 101, 50)
	settle(append(greedy, modest, busy)...)
	got := []int{countOpen(first), countOpen(second), countOpen(third)}
	if want := []int{35, 20, 35}; !slices.Equal(got, want) {
		t.Errorf("the hosts kept %v flows, want %v", got, want)
	}
	if reason := third[len(third)-1].AbortReason(); reason != networkpb.Reason_REASON_MEMORY_LIMIT {
		t.Errorf("the newest flow of the busy host ended with %v", reason)
	}
}

func TestHostWithManyPodsLeavesFlowsToOtherHosts(t *testing.T) {
	account := NewAccount(Limits{Flows: 1024, PodFlows: 1024, HostShares: true})
	var pod byte
	leak := func(host string) (flows []*Flow) {
		for range 20 {
			pod++
			flows = append(flows, addFlows(sessionOf(account, host), pod, 100)...)
		}
		return flows
	}
	first, second, third := leak("a"), leak("b"), leak("c")
	if len(first) != 784 || len(second) != 98 || len(third) != 13 {
		t.Errorf("three hosts that leak got %d, %d and %d flows", len(first), len(second), len(third))
	}
	for _, f := range slices.Concat(first, second, third) {
		f.Close()
	}
	if hosts := account.general.peer.hosts; len(hosts) > 0 {
		t.Errorf("the closed flows left %v", hosts)
	}
}
