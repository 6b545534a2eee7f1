// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import "testing"

func TestSilenceNeedsTimeAndSeveralLostSegments(t *testing.T) {
	// A phase is a state of the socket that lasts for some sweeps.
	type phase struct {
		sweeps              int
		received            bool
		probes, retransmits uint8
	}
	for name, tt := range map[string]struct {
		phases []phase
		dead   bool
	}{
		"an idle peer is alive":              {phases: []phase{{sweeps: 200}}},
		"one lost window probe is tolerated": {phases: []phase{{sweeps: 120, probes: 1}}},
		"a short outage is tolerated": {
			phases: []phase{{sweeps: deadSweeps - 1, retransmits: 6}, {sweeps: 1, received: true}, {sweeps: 5, probes: 3}},
		},
		"answered retransmissions are ignored": {
			phases: []phase{{sweeps: 1, received: true, retransmits: 7}, {sweeps: 120, retransmits: 7}},
		},
		"lost probes mean a dead peer": {phases: []phase{{sweeps: 10, probes: 2}, {sweeps: 10, probes: 4}}, dead: true},
		"lost retransmissions mean a dead peer": {
			phases: []phase{{sweeps: 1, received: true, retransmits: 2}, {sweeps: deadSweeps, retransmits: 5}}, dead: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var d deadPeerDetector
			dead := false
			for _, p := range tt.phases {
				for range p.sweeps {
					dead = d.observe(p.received, p.probes, p.retransmits, deadSweeps) || dead
				}
			}
			if dead != tt.dead {
				t.Errorf("dead: %t, want %t", dead, tt.dead)
			}
		})
	}
}
