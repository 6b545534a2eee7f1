// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"net/netip"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

func TestDialerPrunesAnInheritedClientOnlyOnceItsPodIsKnownToBeGone(t *testing.T) {
	clk, noPods := clocktesting.NewFakeClock(time.Unix(1e9, 0)), func() []netip.Addr { return nil }
	previous := NewDialer(noPods, clk)
	for _, source := range []string{"10.251.0.2:1", "10.251.0.3:1"} {
		flow := &tunnel.Flow{Target: tunnel.Target{Source: netip.MustParseAddrPort(source)}}
		previous.pick(flow, services.Backends{Addresses: []netip.AddrPort{netip.MustParseAddrPort("10.244.0.1:80")}, Affinity: time.Hour})
		previous.forget(flow)
	}
	d := NewDialer(noPods, clk)
	d.inherit(previous)
	wantClients := func(when string, want int) {
		t.Helper()
		d.Prune()
		if len(d.sticky) != want {
			t.Errorf("%s, the Dialer has %d clients, want %d", when, len(d.sticky), want)
		}
	}
	wantClients("before the first table", 2)
	pod := &v1.Pod{Status: v1.PodStatus{Phase: v1.PodRunning, PodIP: "10.251.0.2", PodIPs: []v1.PodIP{{IP: "10.251.0.2"}}}}
	d.SetTable(services.Build(services.Input{OwnPods: []*v1.Pod{pod}}))
	wantClients("with one pod that is reported but not observed", 1)
	clk.Step(inheritedGrace)
	wantClients("after the engine had time to observe it", 0)
}
