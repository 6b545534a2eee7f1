// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"math"
	"net/netip"
	"sync"
)

// A Session whose peer is unresponsive opens no more flows once it holds 1/unresponsiveShare of the flow limit that it shares with other
// Sessions.
const unresponsiveShare = 16

// Account applies one set of Limits to the flows of any number of Sessions. Its mutex guards these Sessions and their flows.
type Account struct {
	limits Limits
	// datagrams, if set, is an Account whose flows also count against Limits.Memory. Its mutex is acquired after this one's.
	datagrams *Account

	mu      sync.Mutex
	total   usage
	sources map[netip.Addr]*usage
	// general is the quota that enforces Limits.Flows, and dns the one that enforces Limits.DNSFlows.
	general, dns quota
	// stalled holds the TCP flows that had pending data but made no progress at their Session's last periodic check.
	stalled map[*Flow]struct{}
	waiting int    // number of UDP flows that are blocked in Send on a full queue
	serial  uint64 // sequence number of the most recently admitted flow
	fast    int    // number of high-throughput flows that have enlarged buffers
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

// NewGatewayAccounts returns a gateway's Accounts, which share memory bytes. datagrams is for the UDP flows that the gateway opens, so
// that TCP cannot displace them, and general is for all others in both directions. memory is the Go runtime's limit, which leaves a quarter
// of the container's for Limits.Budget and the rest of the process. Without a limit, the gateway assumes the Helm chart's.
func NewGatewayAccounts(memory int64) (general, datagrams *Account) {
	limits := gatewayLimits
	if memory < math.MaxInt64 {
		limits.Memory = int(memory)
	}
	general, datagrams = NewAccount(limits), NewAccount(CallerDatagramLimits)
	general.datagrams = datagrams
	return general, datagrams
}

func (a *Account) quotaOf(t Target) *quota {
	if a.dns.limit > 0 && t.IsDNS() {
		return &a.dns
	}
	return &a.general
}

// admit counts a new flow, or returns false if it would exceed a limit.
func (a *Account) admit(f *Flow) bool {
	quota := a.quotaOf(f.Target)
	quota.yieldIfBusy()
	// The flows that are not closed yet are capped at twice the quotas, because an aborted UDP flow no longer counts against its quota, but
	// uses memory until it is closed.
	if a.total.flows >= 2*(a.general.limit+a.dns.limit) || !quota.admit(f) {
		return false
	}
	f.usage = a.sources[f.Source.Addr()]
	if f.usage == nil {
		f.usage = &usage{}
		a.sources[f.Source.Addr()] = f.usage
	}
	a.serial++
	a.total.flows++
	f.usage.flows++
	f.serial = a.serial
	return true
}

// release frees the quota and the buffer memory of a flow that is being closed.
func (a *Account) release(f *Flow) {
	f.leaveQuota()
	delete(a.quotaOf(f.Target).speculative, f)
	f.charge(-f.charged)
	if f.fast {
		a.countFast(f, -1)
	}
	delete(a.stalled, f)
	a.total.flows--
	f.usage.flows--
	if f.usage.flows == 0 {
		delete(a.sources, f.Source.Addr())
	}
}

// countFast charges (change = 1) or refunds (change = -1) the enlarged buffers of a high-throughput flow to the memory budget.
func (a *Account) countFast(f *Flow, change int) {
	a.fast += change
	a.total.used += change * fastBytes
	f.usage.used += change * fastBytes
}
