// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"
	"encoding/json"
)

// annotationProtection, on a slot's Lease, holds a protectionRecord.
const annotationProtection = "tombolo.dev/pool-protection"

// Protection is the autoscaler's decision whether it keeps the machine of an absent host.
type Protection string

// The values of Protection. A slot has no record while its host is connected, so a decision applies to one absence.
const (
	ProtectionUnknown Protection = ""
	Protected         Protection = "protected"
	Unprotected       Protection = "unprotected"
)

type protectionRecord struct {
	Version    string     `json:"version"`
	Claim      string     `json:"claim"`
	Protection Protection `json:"protection"`
}

// parseProtection ignores a record of another version, and one that an older pod has left from an earlier claim.
func parseProtection(text string, claim *Claim) Protection {
	var record protectionRecord
	if json.Unmarshal([]byte(text), &record) != nil || record.Version != FormatVersion || !claim.Active(record.Claim) {
		return ProtectionUnknown
	}
	return record.Protection
}

func formatProtection(protection Protection, claim *Claim) string {
	text, _ := json.Marshal(protectionRecord{Version: FormatVersion, Claim: claim.ID, Protection: protection}) // this type always encodes
	return string(text)
}

// RecordProtection sets Slot.Protection, unless the claim has ended or its host has returned.
func (s *Store) RecordProtection(ctx context.Context, index int, claimID string, protection Protection) error {
	return s.UpdateSlot(ctx, index, func(slot *Slot) bool {
		if !slot.Claim.Active(claimID) || !slot.Absent || slot.Protection == protection {
			return false
		}
		slot.Protection = protection
		return true
	})
}
