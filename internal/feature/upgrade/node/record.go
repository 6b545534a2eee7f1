// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
)

// phase is the progress of a turn.
type phase string

const (
	// sending means that the host has not received the whole binary. The node renews such a turn until it has.
	sending phase = "sending"
	// restarting means that the host may be running the binary. Once such a turn has expired, the host counts as missing.
	restarting phase = "restarting"
	// failed means that the host rejected or reverted the binary. Such a turn does not expire.
	failed phase = "failed"
)

// lifetimes holds the time after which a turn no longer counts toward the limit. A restart includes the host's revert.
var lifetimes = map[phase]time.Duration{sending: 2 * time.Minute, restarting: 15 * time.Minute}

// maxMissing is the number of missing hosts that a rollout tolerates. One may have been powered off, but two implicate the binary.
const maxMissing = 1

// turn is one node's entry in the record. The zero value means that the node has none. No field comes from a host.
type turn struct {
	// Target is the node's version.
	Target  string    `json:"target"`
	Phase   phase     `json:"phase"`
	Expires time.Time `json:"expires,omitzero"`
}

func (t turn) active(now time.Time) bool  { return now.Before(t.Expires) }
func (t turn) missing(now time.Time) bool { return t.Phase == restarting && !t.active(now) }

// recordVersion is the version of the stored format.
const recordVersion = "1"

// record is the state that the nodes of a release share. A node changes only its own turn.
type record struct {
	Version string          `json:"version"`
	Turns   map[string]turn `json:"turns"`
	// limit is the number of turns that may be active at once.
	limit int
}

// obstacle returns why node may not start or continue an upgrade to target, or the zero status if it may.
func (r *record) obstacle(node, target string, now time.Time) status {
	var active, missing []string
	for _, name := range slices.Sorted(maps.Keys(r.Turns)) {
		switch t := r.Turns[name]; {
		case name == node:
		case t.active(now):
			active = append(active, name)
		case t.Target != target:
		case t.Phase == failed:
			return status{upgrade.Stopped, fmt.Sprintf("The upgrade of %s to %s failed", name, target)}
		case t.missing(now):
			missing = append(missing, name)
		}
	}
	switch {
	case len(missing) > maxMissing:
		return status{upgrade.Stopped, fmt.Sprintf("The hosts of %s did not return from the upgrade to %s", strings.Join(missing, ", "), target)}
	case r.limit == 0:
		return status{upgrade.Waiting, "Host upgrades are paused, because the chart value hostUpgrades.maxParallel is 0"}
	case len(active) >= r.limit && !r.Turns[node].active(now):
		return status{upgrade.Waiting, "Waiting for the upgrades of other hosts"}
	}
	return status{}
}
