// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"sync"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// silentShare is the fraction of a shared Account's flows at which a Session with a silent peer opens no more.
const silentShare = 16

// Account applies one set of Limits to the flows of any number of Sessions. Its mutex guards these Sessions and their flows.
type Account struct {
	limits Limits

	mu      sync.Mutex
	total   usage
	sources map[netip.Addr]*usage
	// general and dns count the flows against Limits.Flows and Limits.DNSFlows.
	general, dns quota
	// stalled holds the flows that were stalled at their Session's last sweep.
	stalled map[*Flow]struct{}
	waiting int    // number of UDP flows that wait in Send
	serial  uint64 // of the newest flow
	fast    int    // number of fast flows
}

// usage counts the flows that are not closed yet, and their part of Limits.Budget.
type usage struct{ flows, used int }

// NewAccount returns an Account for Options.Account.
func NewAccount(l Limits) *Account {
	return &Account{
		limits: l, sources: map[netip.Addr]*usage{}, stalled: map[*Flow]struct{}{},
		general: newQuota(l.Flows, l.PodFlows), dns: newQuota(l.DNSFlows, l.DNSFlows),
	}
}

// admit counts a new flow, or returns false if it would exceed a limit.
func (a *Account) admit(f *Flow) bool {
	quota := &a.general
	if a.dns.limit > 0 && f.Destination.Port() == dnsPort {
		quota = &a.dns
	}
	// A UDP flow leaves its quota when it is aborted, but uses memory until its owner closes it.
	if a.total.flows >= 2*(a.general.limit+a.dns.limit) || !quota.admit(f) {
		return false
	}
	if f.usage = a.sources[f.Source.Addr()]; f.usage == nil {
		f.usage = &usage{}
		a.sources[f.Source.Addr()] = f.usage
	}
	a.serial++
	a.total.flows++
	f.usage.flows++
	f.serial = a.serial
	return true
}

// release reverses admit, and returns the flow's share of the budget.
func (a *Account) release(f *Flow) {
	f.leaveQuota()
	f.charge(-f.charged)
	if f.fast {
		a.countFast(f, -1)
	}
	delete(a.stalled, f)
	a.total.flows--
	if f.usage.flows--; f.usage.flows == 0 {
		delete(a.sources, f.Source.Addr())
	}
}

// countFast changes the number of fast flows, and their part of the budget.
func (a *Account) countFast(f *Flow, change int) {
	a.fast += change
	a.total.used += change * fastBytes
	f.usage.used += change * fastBytes
}

// limitStalled enforces Limits.Stalled. The source with the most flows loses its newest ones first.
func (a *Account) limitStalled() {
	maps.DeleteFunc(a.stalled, func(f *Flow, _ struct{}) bool { return !f.isStalled() })
	if len(a.stalled) <= a.limits.Stalled {
		return
	}
	stalled := slices.SortedFunc(maps.Keys(a.stalled), func(x, y *Flow) int {
		return cmp.Or(cmp.Compare(x.usage.flows, y.usage.flows), cmp.Compare(x.serial, y.serial))
	})
	for _, f := range stalled[a.limits.Stalled:] {
		f.abort(networkpb.Reason_REASON_MEMORY_LIMIT)
	}
}
