// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// releasesPerSlot bounds the record, so that a pool of 1,000 slots uses less than half of a Secret's size limit.
const releasesPerSlot = 4

// releases is the record of the claims that have ended. It is kept in the Secret, so that it outlives the Leases. A record is never
// modified, and merge only adds information, so that copies of any age can be combined in any order.
type releases struct {
	// Complete is true if the CA was created together with the record, which thus lacks no earlier release.
	Complete bool                 `json:"complete,omitempty"`
	Slots    map[int]slotReleases `json:"slots,omitempty"`
	// All is when all hosts were last revoked, and Tokens lists the revoked tokens. They cover the hosts whose claim was missing then.
	All    time.Time `json:"all,omitzero"`
	Tokens []string  `json:"tokens,omitempty"`
}

type slotReleases struct {
	// Last holds the newest releases. Every claim that began before Before has been released too.
	Last   []release `json:"last,omitempty"`
	Before time.Time `json:"before,omitzero"`
	// Dropped is when the oldest claim in Last began, once Last has dropped a release. Whether an older claim was released is unknown,
	// so its host may neither return nor be reported as revoked.
	Dropped time.Time `json:"dropped,omitzero"`
	// Since is when the slot's pod replaced one of release da01937, which records nothing. Kept is the claim that was active then.
	Since time.Time `json:"since,omitzero"`
	Kept  string    `json:"kept,omitempty"`
}

type release struct {
	ID     string `json:"id"`
	Joined int64  `json:"at"` // in Unix milliseconds
	Reason string `json:"why"`
}

func ofSlot(index int, r slotReleases) releases {
	return releases{Slots: map[int]slotReleases{index: r}}
}

// releaseOf returns the record of one claim's release. A placeholder stands for every earlier claim.
func releaseOf(index int, claim *Claim, reason string) releases {
	r := slotReleases{Last: []release{{ID: claim.ID, Joined: claim.Joined.UnixMilli(), Reason: reason}}}
	if claim.Lost {
		r.Before = claim.Joined
	}
	return ofSlot(index, r)
}

// later returns the later time in the form that it has after decoding.
func later(a, b time.Time) time.Time {
	if b.After(a) {
		a = b
	}
	return a.UTC()
}

func (r releases) merge(other releases) releases {
	merged := releases{
		Complete: r.Complete || other.Complete, Slots: map[int]slotReleases{}, All: later(r.All, other.All),
		Tokens: slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Tokens, other.Tokens)))),
	}
	maps.Copy(merged.Slots, r.Slots)
	for index, slot := range other.Slots {
		merged.Slots[index] = merged.Slots[index].merge(slot)
	}
	return merged
}

func (r slotReleases) merge(other slotReleases) slotReleases {
	if other.Since.After(r.Since) {
		r.Since, r.Kept = other.Since.UTC(), other.Kept
	}
	r.Before, r.Dropped = later(r.Before, other.Before), later(r.Dropped, other.Dropped)
	r.Last = slices.Concat(r.Last, other.Last)
	slices.SortFunc(r.Last, func(a, b release) int {
		return cmp.Or(cmp.Compare(a.Joined, b.Joined), cmp.Compare(a.ID, b.ID), cmp.Compare(a.Reason, b.Reason))
	})
	r.Last = slices.CompactFunc(r.Last, func(a, b release) bool { return a.ID == b.ID })
	if excess := len(r.Last) - releasesPerSlot; excess > 0 {
		r.Last = r.Last[excess:]
		r.Dropped = later(r.Dropped, time.UnixMilli(r.Last[0].Joined))
	}
	return r
}

// reason returns why a claim was released, or "". active is any time at which the claim was active.
func (r slotReleases) reason(claimID string, active time.Time) string {
	if i := slices.IndexFunc(r.Last, func(e release) bool { return e.ID == claimID }); i >= 0 {
		return r.Last[i].Reason
	}
	if active.Before(r.Before) {
		return ReasonRevoked
	}
	return ""
}

// revokes reports whether a certificate whose claim is not in its Lease is covered by a recorded decision.
func (r releases) revokes(index int, claimID string, issued time.Time) bool {
	return r.Slots[index].reason(claimID, issued) != "" || issued.Before(r.All) || slices.Contains(r.Tokens, tokenOf(claimID))
}

// predates reports whether a certificate's claim ended before the slot's pod began to record releases.
func (r slotReleases) predates(claimID string, issued time.Time) bool {
	return claimID != r.Kept && issued.Before(r.Since)
}
