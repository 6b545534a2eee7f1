// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"errors"
	"io"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/tombolo-dev/tombolo/internal/feature/pool/store"
)

func TestRouterClosesARelayWhenItsSlotMoves(t *testing.T) {
	p := newTestPool(t, 2).published()
	host := p.connect(p.join(0), 1)
	<-p.members[0].conns
	p.must(p.store.UpdateSlot(t.Context(), 0, func(slot *store.Slot) bool {
		slot.Address = "127.0.0.1:1"
		return true
	}))
	p.must(host.SetReadDeadline(time.Now().Add(10 * time.Second)))
	if _, err := host.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("got %v, want EOF", err)
	}
}

func TestPartitionedMemberReleasesNoSlot(t *testing.T) {
	p := newTestPool(t, 2).published()
	m := p.members[0]
	host := p.connect(p.join(0), 0)
	<-m.conns
	p.connect(p.join(0), 1)
	<-p.members[1].conns
	m.partitioned.Store(true)
	p.must(host.Close())
	p.advance("the host is absent", func() bool { return p.slot(0).Absent })
	p.polls(40)
	if claim := p.slot(0).Claim; claim == nil || claim.Released != "" {
		t.Fatalf("the claim is %+v", claim)
	}
	m.partitioned.Store(false)
	released := m.metrics.releases.WithLabelValues(store.ReasonAbsent)
	p.advance("the slot is released", func() bool { return testutil.ToFloat64(released) == 1 })
}
