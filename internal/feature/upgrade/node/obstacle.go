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

// missingBackoff holds how long the rollout stops after the last host went missing, by the number of missing hosts in excess of the healthy
// ones. A binary that takes its host down looks like a host that is gone, so only another host can show which it was.
var missingBackoff = []time.Duration{0, 0, 10 * time.Minute, 40 * time.Minute, 3 * time.Hour, 6 * time.Hour}

// missingLifetime is how long a missing host counts.
const missingLifetime = 48 * time.Hour

// peers summarizes the turns of the other nodes. Only busy includes those for another version.
type peers struct {
	busy, healthy int
	// Each of these is the name of such a node, or "".
	failed, suspect, unhealthy, canary string
	// missing lists the nodes whose hosts are missing, the last of them since lastMissing.
	missing     []string
	lastMissing time.Time
}

func (r *record) peers(node, target string, now time.Time) (p peers) {
	for _, name := range slices.Sorted(maps.Keys(r.Turns)) {
		if name == node {
			continue
		}
		t := r.Turns[name]
		if t.busy(now) {
			p.busy++
		}
		if t.Target == target {
			p.add(name, t, now)
		}
	}
	return p
}

func (p *peers) add(name string, t turn, now time.Time) {
	switch {
	case t.Phase == failed:
		p.failed = name
	case t.missing(now.Add(-missingLifetime)):
	case t.missing(now):
		p.missing = append(p.missing, name)
		if t.Expires.After(p.lastMissing) {
			p.lastMissing = t.Expires
		}
	case t.Phase == suspect:
		p.suspect = name
	case t.Phase == unhealthy:
		p.unhealthy = name
	case t.Phase == healthy && now.Before(t.Until): // a node that was removed has left its turn behind
		p.healthy++
	case t.active(now):
		p.canary = name
	}
}

// resumeAt returns when the missing hosts no longer stop the rollout.
func (p *peers) resumeAt() time.Time {
	excess := max(len(p.missing)-p.healthy, 0)
	return p.lastMissing.Add(missingBackoff[min(excess, len(missingBackoff)-1)])
}

// obstacle returns why node may not start or continue an upgrade to target, or the zero status if it may.
func (r *record) obstacle(node, target string, now time.Time) status {
	own, p := r.Turns[node], r.peers(node, target, now)
	// A turn that has begun is kept, or two nodes would cancel each other's transfers once the last healthy turn has ended.
	begun := own.busy(now)
	switch {
	case p.failed != "":
		return status{upgrade.Stopped, fmt.Sprintf("The upgrade of %s to %s failed", p.failed, target)}
	case p.suspect != "" && own.Phase != suspect: // two retries must not wait for each other
		return status{upgrade.Stopped, fmt.Sprintf(
			"The upgrade of %s to %s failed, and the rollout continues once that host is healthy with it", p.suspect, target)}
	case now.Before(p.resumeAt()):
		return status{upgrade.Stopped, fmt.Sprintf("The hosts of %s are missing after the upgrade to %s, and the rollout continues at %s",
			strings.Join(p.missing, ", "), target, p.resumeAt().UTC().Format(time.RFC3339))}
	case r.limit == 0:
		return status{upgrade.Waiting, "Host upgrades are paused, because the chart value hostUpgrades.maxParallel is 0"}
	case p.unhealthy != "":
		return status{upgrade.Waiting, fmt.Sprintf("Waiting for the upgraded host of %s, which is not connected or not ready", p.unhealthy)}
	case p.canary != "" && p.healthy == 0 && !begun:
		return status{upgrade.Waiting, fmt.Sprintf("Waiting until the host of %s has been healthy with %s for %s", p.canary, target, r.soakTime)}
	case p.busy >= r.limit && !begun:
		return status{upgrade.Waiting, "Waiting for the upgrades of other hosts"}
	}
	return status{}
}
