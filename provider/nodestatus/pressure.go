// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/host"
)

// evictMemoryBytes is the kubelet's default hard eviction threshold for memory. PIDs have none, so PIDPressure is always False.
const evictMemoryBytes = 100 << 20

// pressureHold is the kubelet's evictionPressureTransitionPeriod: how long a pressure condition stays True after it was last seen.
const pressureHold = 5 * time.Minute

// underPressure evaluates the eviction thresholds against the host's facts. An unknown value does not count as pressure.
func underPressure(f *host.Facts) map[v1.NodeConditionType]bool {
	return map[v1.NodeConditionType]bool{
		v1.NodeMemoryPressure: f.MemoryBytes > 0 && f.MemoryAvailable > 0 && f.MemoryAvailable < evictMemoryBytes,
		v1.NodeDiskPressure:   f.DiskPressure(),
		v1.NodePIDPressure:    false,
	}
}

// pressures tracks when each kind of pressure was last seen. Each sample is evaluated once, so stale facts do not prolong it.
type pressures struct {
	facts *host.Facts
	seen  map[v1.NodeConditionType]time.Time
}

func (p *pressures) observe(f *host.Facts, now time.Time) {
	if f == nil || f == p.facts {
		return
	}
	p.facts = f
	for kind, active := range underPressure(f) {
		if active {
			if p.seen == nil {
				p.seen = map[v1.NodeConditionType]time.Time{}
			}
			p.seen[kind] = now
		}
	}
}

// active reports whether the pressure condition should be True.
func (p *pressures) active(kind v1.NodeConditionType, now time.Time) bool {
	seen, ok := p.seen[kind]
	return ok && now.Sub(seen) < pressureHold
}
