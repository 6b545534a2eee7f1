// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// releasesPerSlot bounds the record, so that a pool of 1,000 slots uses less than half of a Secret's size limit.
const releasesPerSlot = 4

// Releases is the record of the claims that have ended. It is kept in the Secret, so that it outlives the Leases. A record is never
// modified, and Merge only adds information, so that copies of any age can be combined in any order.
type Releases struct {
	// Complete is true if the CA was created together with the record, which thus lacks no earlier release.
	Complete bool                 `json:"complete,omitempty"`
	Slots    map[int]SlotReleases `json:"slots,omitempty"`
	// All is when all hosts were last revoked, and Tokens lists the revoked tokens. They cover the hosts whose claim was missing then.
	All    time.Time `json:"all,omitzero"`
	Tokens []string  `json:"tokens,omitempty"`
}

// SlotReleases is the record of one slot.
type SlotReleases struct {
	// Last holds the newest releases. Every claim between Dropped and Before has been released too.
	Last   []release `json:"last,omitempty"`
	Before time.Time `json:"before,omitzero"`
	// Dropped is when the oldest claim in Last began, once Last has dropped a release. Whether an older claim was released is unknown,
	// so its host may neither return nor be reported as revoked.
	Dropped time.Time `json:"dropped,omitzero"`
	// Since is when the slot's pod replaced one of release 0.2, which recorded nothing. Kept is the claim that was active then.
	Since time.Time `json:"since,omitzero"`
	Kept  string    `json:"kept,omitempty"`
}

type release struct {
	ID     string `json:"id"`
	Joined int64  `json:"at"` // in Unix milliseconds
	Reason string `json:"why"`
}

// OfSlot returns a record that holds only r.
func OfSlot(index int, r SlotReleases) Releases {
	return Releases{Slots: map[int]SlotReleases{index: r}}
}

// ReleaseOf returns the record of one claim's release. A placeholder stands for every earlier claim.
func ReleaseOf(index int, claim *Claim, reason string) Releases {
	r := SlotReleases{Last: []release{{ID: claim.ID, Joined: claim.Joined.UnixMilli(), Reason: reason}}}
	if claim.Lost {
		r.Before = claim.Joined
	}
	return OfSlot(index, r)
}

// later returns the later time in the form that it has after decoding.
func later(a, b time.Time) time.Time {
	if b.After(a) {
		a = b
	}
	return a.UTC()
}

// Merge returns the information of both records.
func (r Releases) Merge(other Releases) Releases {
	merged := Releases{
		Complete: r.Complete || other.Complete, Slots: map[int]SlotReleases{}, All: later(r.All, other.All),
		Tokens: slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Tokens, other.Tokens)))),
	}
	maps.Copy(merged.Slots, r.Slots)
	for index, slot := range other.Slots {
		merged.Slots[index] = merged.Slots[index].merge(slot)
	}
	return merged
}

func (r SlotReleases) merge(other SlotReleases) SlotReleases {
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

// Lists reports whether a claim is among the newest releases.
func (r SlotReleases) Lists(claimID string) bool { return r.indexOf(claimID) >= 0 }

func (r SlotReleases) indexOf(claimID string) int {
	return slices.IndexFunc(r.Last, func(e release) bool { return e.ID == claimID })
}

// Reason returns why a claim was released, or "". active is any time at which the claim was active.
func (r SlotReleases) Reason(claimID string, active time.Time) string {
	if i := r.indexOf(claimID); i >= 0 {
		return r.Last[i].Reason
	}
	// The host of a claim that is older than the record could not have taken over the placeholder, so its release proves nothing.
	if active.Before(r.Before) && !active.Before(r.Dropped) {
		return ReasonRevoked
	}
	return ""
}

// Revokes reports whether a certificate whose claim is not in its Lease is covered by a recorded decision.
func (r Releases) Revokes(index int, claimID string, issued time.Time) bool {
	return r.Slots[index].Reason(claimID, issued) != "" || issued.Before(r.All) || slices.Contains(r.Tokens, TokenOf(claimID))
}

// JoinTime returns Claim.Joined for a claim that stands in for a lost one. It is now, unless the clock has stepped back so far that an
// earlier revocation would cover the claim.
func (r Releases) JoinTime(index int, now time.Time) time.Time {
	return later(now, later(r.All, r.Slots[index].Before))
}

// Predates reports whether a certificate's claim ended before the slot's pod began to record releases.
func (r SlotReleases) Predates(claimID string, issued time.Time) bool {
	return claimID != r.Kept && issued.Before(r.Since)
}

// TokensThatLeft returns the IDs of the tokens of the hosts that have recently left the pool by themselves.
func (r Releases) TokensThatLeft() map[string]bool {
	tokens := map[string]bool{}
	for _, slot := range r.Slots {
		for _, ended := range slot.Last {
			if ended.Reason == ReasonLeft {
				tokens[TokenOf(ended.ID)] = true
			}
		}
	}
	return tokens
}
