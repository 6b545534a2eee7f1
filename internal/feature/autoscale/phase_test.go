// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestPhaseTransitions(t *testing.T) {
	const unknown phase = "unknown"
	now := epoch.Add(time.Hour)
	// before has every field that a transition changes, so that the comparison also shows which ones it keeps.
	before := machine{Cordoned: epoch, Move: consolidation{Started: epoch, Progress: epoch}, Deleted: true}
	for name, c := range map[string]struct {
		transition func(*machine)
		// from has the phases in which the transition applies. It must leave a machine in any other phase unchanged.
		from []phase
		want machine
	}{
		"beginDrain": {
			transition: (*machine).beginDrain,
			from:       []phase{running, draining, unknown},
			want:       machine{Phase: draining, Cordoned: epoch, Move: before.Move, Deleted: true},
		},
		"cancelDrain": {
			transition: (*machine).cancelDrain,
			from:       []phase{running, draining, unknown},
			want:       machine{Phase: running, Move: before.Move, Deleted: true},
		},
		"beginConsolidation": {
			transition: func(m *machine) { m.beginConsolidation(now) },
			from:       []phase{running, draining, unknown},
			want:       machine{Phase: draining, Cordoned: epoch, Move: consolidation{Started: now, Progress: now}, Deleted: true},
		},
		"cancelConsolidation": {
			transition: (*machine).cancelConsolidation,
			from:       []phase{running, draining, unknown},
			want:       machine{Phase: running, Deleted: true},
		},
		"failConsolidation": {
			transition: func(m *machine) { m.failConsolidation(now) },
			from:       []phase{running, draining, unknown},
			want: machine{
				Phase:   running,
				Move:    consolidation{Started: epoch, Progress: epoch, Ended: now},
				Moves:   retry{Failures: 1, Until: now.Add(consolidationBackoff)},
				Deleted: true,
			},
		},
		"beginDeletion": {
			transition: (*machine).beginDeletion,
			from:       []phase{running, draining, deleting, unknown},
			want:       machine{Phase: deleting, Cordoned: epoch, Move: before.Move, Deleted: true},
		},
		"cancelDeletion": {
			transition: (*machine).cancelDeletion,
			from:       []phase{deleting},
			want:       machine{Phase: running, Cordoned: epoch, Move: before.Move},
		},
	} {
		for _, from := range []phase{running, draining, deleting, unknown} {
			t.Run(name+"/"+string(from), func(t *testing.T) {
				m := before
				m.Phase = from
				want := m
				if slices.Contains(c.from, from) {
					want = c.want
				}
				for call := range 2 {
					c.transition(&m)
					if diff := cmp.Diff(want, m); diff != "" {
						t.Fatalf("after call %d (-want +got):\n%s", call+1, diff)
					}
				}
			})
		}
	}
}

func TestNewMachineIsRunning(t *testing.T) {
	want := machine{Phase: running, Created: epoch, Appears: epoch.Add(time.Minute + listLag)}
	if diff := cmp.Diff(want, newMachine(epoch, time.Minute)); diff != "" {
		t.Errorf("record (-want +got):\n%s", diff)
	}
}
