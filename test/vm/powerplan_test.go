// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// A cutKind is the operation that a power cut interrupts.
type cutKind string

const (
	cutJoin       cutKind = "join"
	cutPull       cutKind = "pull"
	cutStart      cutKind = "start"
	cutUpdate     cutKind = "update"
	cutDeletion   cutKind = "deletion"
	cutCheckpoint cutKind = "checkpoint"
	cutUpgrade    cutKind = "upgrade"
)

// maxCutDelay lies between ext4's journal commit after 5 s, which creates a file, and the writeback after 30 s, which fills it.
const maxCutDelay = 10 * time.Second

// A cut is one power cut. Its moment is relative to a stage of the operation, because the emulator's speed varies.
type cut struct {
	kind cutKind
	// progress, from 0 to 1, selects the stage, and delay is the time from that stage to the cut.
	progress float64
	delay    time.Duration
	// offline makes the machine boot without its uplink.
	offline bool
}

// planCuts returns the cuts of a seed. Each series of ten starts with a new machine and its first pull, which includes the sandbox image,
// and has every kind. If kinds is not empty, the plan has only those.
func planCuts(seed uint64, count int, kinds []cutKind) ([]cut, error) {
	series := []cutKind{cutJoin, cutPull, cutPull, cutStart, cutStart, cutUpdate, cutDeletion, cutDeletion, cutCheckpoint, cutUpgrade}
	for _, kind := range kinds {
		if !slices.Contains(series, kind) {
			return nil, fmt.Errorf("unknown kind of power cut %q: use one of %s", kind, slices.Compact(series))
		}
	}
	random := rand.New(rand.NewPCG(seed, 0))
	var cuts []cut
	for len(cuts) < count {
		rest := series[2:]
		random.Shuffle(len(rest), func(i, j int) { rest[i], rest[j] = rest[j], rest[i] })
		for _, kind := range series {
			if len(kinds) > 0 && !slices.Contains(kinds, kind) {
				continue
			}
			// Most stages are short, so the square favors short delays.
			share := random.Float64()
			delay := time.Duration(share * share * float64(maxCutDelay)).Round(time.Millisecond)
			cuts = append(cuts, cut{kind: kind, progress: random.Float64(), delay: delay, offline: random.IntN(2) == 0})
		}
	}
	return cuts[:count], nil
}

func TestPowerCutPlanFollowsSeedAndKinds(t *testing.T) {
	plan := func(seed uint64, kinds ...cutKind) []cut {
		cuts, err := planCuts(seed, 10, kinds)
		must(t, err)
		return cuts
	}
	first := plan(1)
	if !slices.Equal(first, plan(1)) || slices.Equal(first, plan(2)) {
		t.Errorf("seed 1 gave the plan %+v, want the same plan again from seed 1 and another from seed 2", first)
	}
	for _, c := range plan(1, cutUpgrade) {
		if c.kind != cutUpgrade {
			t.Errorf("a plan of upgrades has the cut %+v, want only cuts of upgrades", c)
		}
	}
	if _, err := planCuts(1, 10, []cutKind{"reboot"}); err == nil {
		t.Error("planCuts accepted the unknown kind \"reboot\", want an error")
	}
}
