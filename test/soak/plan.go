// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"math/rand/v2"
	"slices"
	"time"
)

// A faultKind is a type of fault.
type faultKind string

const (
	faultKill       faultKind = "SIGKILL"
	faultStop       faultKind = "SIGSTOP"
	faultContainerd faultKind = "containerd restart"
	faultAPIServer  faultKind = "API server restart"
	faultCut        faultKind = "link cut"
	faultAddress    faultKind = "new address"
	faultFullDisk   faultKind = "full disk"
	faultDriver     faultKind = "failing driver"
	faultPowerLoss  faultKind = "power loss"
	faultBlock      faultKind = "broken runc"
	faultRollback   faultKind = "rollback to the last release and upgrade"

	faultWorkerPowerLoss faultKind = "worker power loss"
	faultWorkerPartition faultKind = "worker partition"
	faultWorkerDrain     faultKind = "worker drain"
)

// A fault is one entry of a lane.
type fault struct {
	kind faultKind
	// role selects the processes for a signal.
	role role
	// at counts from the start of the faults.
	at, length time.Duration
	// choice picks one of the hosts or processes that exist at that time.
	choice int
}

const (
	laneCount = 2
	// rollbackLength is the time that a lane reserves for the rollback, and the longest that the hosts may take to follow it.
	rollbackLength = 2 * time.Minute
)

// A card is a fault with a range of lengths.
type card struct {
	kind              faultKind
	role              role
	shortest, longest time.Duration
}

// restarts reports whether the fault may replace one of Tombolo's processes. A liveness probe replaces a stopped one.
func (c card) restarts() bool {
	return c.kind == faultKill || c.kind == faultStop || c.kind == faultPowerLoss || c.movesPods()
}

// movesPods reports whether the fault replaces node pods. Two such faults must not overlap, because the pods need one worker.
func (c card) movesPods() bool {
	return slices.Contains([]faultKind{faultWorkerPowerLoss, faultWorkerPartition, faultWorkerDrain, faultRollback}, c.kind)
}

// deck has every fault but the rollback and the broken runc. Faults are drawn without replacement, so that a run of 20 minutes has each kind.
func deck() []card {
	cards := []card{
		{kind: faultContainerd, shortest: time.Second, longest: 40 * time.Second},
		{kind: faultAPIServer, shortest: time.Second, longest: 30 * time.Second},
		{kind: faultCut, shortest: time.Second, longest: 15 * time.Second},
		{kind: faultCut, shortest: 15 * time.Second, longest: time.Minute},
		{kind: faultCut, shortest: time.Minute, longest: 2 * time.Minute},
		{kind: faultAddress},
		{kind: faultFullDisk, shortest: 10 * time.Second, longest: time.Minute},
		{kind: faultDriver, shortest: 10 * time.Second, longest: time.Minute},
		{kind: faultPowerLoss, shortest: time.Second, longest: 30 * time.Second},
		{kind: faultPowerLoss, shortest: time.Second, longest: 30 * time.Second},
		{kind: faultWorkerPowerLoss, shortest: time.Minute, longest: 90 * time.Second},
		{kind: faultWorkerPartition, shortest: time.Minute, longest: 90 * time.Second},
		{kind: faultWorkerDrain, shortest: 10 * time.Second, longest: 30 * time.Second},
		{kind: faultKill, role: roleNode},
		{kind: faultKill, role: roleHost},
	}
	for _, r := range allRoles {
		cards = append(cards, card{kind: faultKill, role: r}, card{kind: faultStop, role: r, shortest: time.Second, longest: 45 * time.Second})
	}
	return cards
}

// drawBetween returns a function that draws whole seconds from a range.
func drawBetween(random *rand.Rand) func(from, to time.Duration) time.Duration {
	return func(from, to time.Duration) time.Duration {
		return (from + time.Duration(random.Int64N(int64(to-from)+1))).Round(time.Second)
	}
}

// plan returns the faults of each lane, in order. The faults of one lane do not overlap, and all end within the duration.
func plan(seed uint64, duration time.Duration) [laneCount][]fault {
	random := rand.New(rand.NewPCG(seed, 0)) //nolint:gosec // the faults must be repeatable
	between := drawBetween(random)
	var (
		lanes      [laneCount][]fault
		free       [laneCount]time.Duration // when each lane's last fault ends
		cards      []card
		rollbackAt = between(0, duration/3)
		rolledBack bool
		settled    time.Duration // when the last fault that moves pods ends
	)
	for {
		lane := slices.Index(free[:], slices.Min(free[:]))
		f := fault{at: free[lane] + between(2*time.Second, 20*time.Second), choice: random.IntN(1 << 16)}
		if f.at >= duration {
			return lanes
		}
		if len(cards) == 0 {
			cards = deck()
			random.Shuffle(len(cards), func(i, j int) { cards[i], cards[j] = cards[j], cards[i] })
		}
		if !rolledBack && f.at >= max(rollbackAt, settled) {
			f.kind, f.length, rolledBack = faultRollback, rollbackLength, true
		} else {
			i := slices.IndexFunc(cards, func(c card) bool { return !c.movesPods() || f.at >= settled })
			if i < 0 {
				free[lane] = settled
				continue
			}
			c := cards[i]
			cards = slices.Delete(cards, i, i+1)
			if c.restarts() && f.at >= duration*2/3 {
				continue
			}
			f.kind, f.role, f.length = c.kind, c.role, between(c.shortest, c.longest)
		}
		f.length = min(f.length, duration-f.at)
		if (card{kind: f.kind}).movesPods() {
			settled = f.at + f.length
		}
		lanes[lane], free[lane] = append(lanes[lane], f), f.at+f.length
	}
}

// planBlock returns the fault that blocks an edge host beside the lanes. It starts in the last third, in which no fault stops a
// DaemonSet's rollout by taking a worker away.
func planBlock(seed uint64, duration time.Duration) fault {
	return fault{kind: faultBlock, at: duration * 2 / 3, length: duration / 6, choice: int(seed % poolSize)}
}

// An outage is an outage of the API server, during which the edge hosts lose their links and regain them.
type outage struct {
	// at counts from the start of the load, and cutAfter from the end of the API server.
	at, cutAfter, cutLength time.Duration
}

// planOutage returns the outage that precedes the lanes. The API server stops first, so that the hosts' pods stay in their Services.
// The offline engines take over during each cut, and some cuts outlast the link timeout.
func planOutage(seed uint64) outage {
	between := drawBetween(rand.New(rand.NewPCG(seed, 1))) //nolint:gosec // the faults must be repeatable
	return outage{
		at:        between(2*time.Second, 20*time.Second),
		cutAfter:  between(2*recent, 3*recent),
		cutLength: between(45*time.Second, 80*time.Second),
	}
}
