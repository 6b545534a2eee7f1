// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
)

// TestRandomHistories plays faults at random on one pool, or on two that serve the same pods. The world checks that the maximum holds,
// that no machine in use is removed, that none with a bound local volume is deleted without consent, that no working machine is deleted
// without a drain, and that a failed list changes nothing. After the faults, the pods must run in bounded time without an administrator,
// and then the pools must settle at the machines that they need.
func TestRandomHistories(t *testing.T) {
	for seed := range *histories {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := newHistory(t, seed)
			for range 120 {
				h.each((*world).disturb)
				h.run(10 * time.Second)
			}
			h.each((*world).checkRestoredCopy)
			h.endFaults()

			size := h.sum(func(w *world) int { return w.Max })
			h.pods = h.pools[0].addPods(size, "3")
			h.run(2*testPolicy().JoinTimeout + testPolicy().IdleTime) // the last lost claim returns
			h.checkPodsAreServed(t)
			h.settle(func(w *world) bool { return len(w.podsOn("")) == 0 && len(w.alive()) == w.Max })
			h.each(func(w *world) { w.expect("after the faults", w.Max, 0) })

			h.pods = nil
			h.run(testPolicy().IdleTime + 3*time.Minute)
			h.each(func(w *world) {
				w.expect("without pods", w.Min, 0)
				w.checkNothingRemains()
			})
		})
	}
}

// history runs pools side by side. They share the pods, and the first one is preferred.
type history struct {
	pools []*world
	pods  []*v1.Pod
	now   time.Time
}

func newHistory(t *testing.T, seed uint64) *history {
	h := &history{now: epoch}
	for i, name := range []string{"spot", "demand"}[:1+seed%3/2] {
		w := newWorld(t, seed+uint64(i)<<32)
		w.Pool, w.serial, w.evicts = name, i*10_000_000, true
		w.Max, w.faults = 1+w.random.IntN(5), w.random.Float64()/8
		w.Min, w.slots = w.random.IntN(2), w.Max+w.random.IntN(2)
		w.DeleteLocalVolumes = seed%5 == 4
		if seed%2 == 1 {
			w.slow = &slowDriver{}
		}
		w.before = slices.Clone(h.pools)
		for _, preferred := range h.pools {
			preferred.after = append(preferred.after, w)
		}
		h.pools = append(h.pools, w)
	}
	return h
}

func (h *history) each(do func(*world)) {
	for _, w := range h.pools {
		w.pods = h.pods
		do(w)
		h.pods = w.pods
	}
}

func (h *history) sum(of func(*world) int) (n int) {
	h.each(func(w *world) { n += of(w) })
	return n
}

// run lets the pools take turns, so that their clocks stay close.
func (h *history) run(d time.Duration) {
	for end := h.now.Add(d); h.now.Before(end); {
		h.now = h.now.Add(Period)
		h.each(func(w *world) { w.run(h.now.Sub(w.now)) })
	}
}

// endFaults ends the faults of the cloud, the pool and the processes. A hung machine stays broken.
func (h *history) endFaults() {
	h.each(func(w *world) {
		w.faults, w.listEmpty, w.pods, w.outage = 0, false, nil, time.Time{}
		for _, m := range w.vms {
			m.protected, m.volume = false, false
		}
	})
}

// checkPodsAreServed runs without an administrator. Once the backoffs have passed, pods may wait only for a pool that is full. Such a
// pool cannot start a probe, so it gets the limit of a pause. After that, an alert names each machine that does not work.
func (h *history) checkPodsAreServed(t *testing.T) {
	await := func(what string, is func(*world) bool) {
		h.runUntil(is)
		h.each(func(w *world) {
			if !is(w) {
				t.Fatalf("%s: pool %s %s\n%s", w.now, w.Pool, what, w.stored)
			}
		})
	}
	await("has room, but leaves pods Pending", func(w *world) bool { return len(w.podsOn("")) == 0 || len(w.last.State.Machines) >= w.Max })
	served := func(w *world) bool { return len(w.podsOn("")) == 0 || w.accountedFor() >= w.Max }
	h.runUntil(served)
	if slices.ContainsFunc(h.pools, func(w *world) bool { return w.last.State.Pause.Cause != "" && len(w.last.State.Machines) >= w.Max }) {
		const gap = maxGap * 3 / 4
		for range state.MaxPause / gap {
			h.now = h.now.Add(gap)
			h.each(func(w *world) { w.advance(gap) })
			h.run(Period)
		}
	}
	await("keeps failed machines without an alert while pods are Pending", served)
}

// accountedFor counts the machines that work or that an alert names.
func (w *world) accountedFor() (n int) {
	for name := range w.last.State.Machines {
		if m := w.vms[name]; m != nil && w.works(m) || w.last.Stranded[name] != "" {
			n++
		}
	}
	return n
}

// runUntil runs until every pool is done, but no longer than the backoffs last.
func (h *history) runUntil(done func(*world) bool) {
	for end := h.now.Add(maxCreateBackoff + 2*testPolicy().JoinTimeout); h.now.Before(end); h.run(time.Minute) {
		all := true
		h.each(func(w *world) { all = done(w) && all })
		if all {
			return
		}
	}
}

// settle runs until every pool is done and has only working machines. An administrator follows the alerts meanwhile.
func (h *history) settle(done func(*world) bool) {
	h.runUntil(func(w *world) bool {
		w.followAlerts()
		return done(w) && !w.anyVM(func(m *vm) bool { return !w.works(m) })
	})
}

func (w *world) checkNothingRemains() {
	for name, m := range w.vms {
		if _, recorded := w.last.State.Machines[name]; !slices.Contains(w.alive(), name) && (recorded || m.token || m.node) {
			w.t.Errorf("machine %s has left something behind: %+v\n%s", name, m, w.stored)
		}
	}
}

// checkRestoredCopy restores the last backup into a second cluster, which may only complete the deletions that the backup records.
func (w *world) checkRestoredCopy() {
	var recorded state.State
	_ = json.Unmarshal(w.backup.state, &recorded) // the backup may be empty
	c := w.restoredCopy(w.backup.state, w.backup.machines)
	c.Max, c.Min = 0, 0
	c.advance(recentTime)
	c.restart()
	c.run(c.JoinTimeout + c.IdleTime)
	for _, name := range w.alive() {
		if !slices.Contains(c.alive(), name) && recorded.Machines[name].Phase != state.Deleting {
			w.t.Fatalf("a restored copy has deleted machine %s\n%s", name, c.stored)
		}
	}
}

var histories = flag.Uint64("histories", 60, "number of random histories")

// disturb causes at most one event.
func (w *world) disturb() {
	m, name := &vm{}, ""
	if alive := w.alive(); len(alive) > 0 {
		name = alive[w.random.IntN(len(alive))]
		m = w.vms[name]
	}
	event := w.random.IntN(50)
	w.disturbPool(event)
	w.disturbMachine(event, name, m)
	if w.listEmpty || m.protected {
		m.claimLost = time.Time{}
	}
}

func (w *world) disturbPool(event int) {
	switch event {
	case 0, 1, 2:
		w.addPods(1+w.random.IntN(3), fmt.Sprint(1+w.random.IntN(5)))
	case 3, 4:
		w.pods = w.pods[w.random.IntN(len(w.pods)+1):]
	case 5:
		w.pods = nil
	case 10:
		w.toggleEmptyList()
	case 12, 13:
		w.loseState(w.random.IntN(2) == 0)
	case 14: // the driver or the API server hangs
		w.advance(w.within(3 * time.Minute).Sub(w.now))
	case 16:
		w.startOutage()
	case 18:
		w.backup = backup{w.stored, w.alive()}
	case 19:
		w.restore()
	}
}

func (w *world) disturbMachine(event int, name string, m *vm) {
	switch event {
	case 6: // a spot machine is reclaimed
		w.destroy(m)
	case 7:
		if kept := m.volume || m.protected; m.node && (!kept || !w.listEmpty) {
			w.clearSlot(name) // an administrator revokes the host
		}
	case 8:
		m.claimLost = w.within(2 * w.JoinTimeout)
	case 9:
		w.disconnect(m)
	case 11:
		m.protected = m.node && !m.cordoned && !w.now.Before(m.claimLost) && len(w.podsOn(name)) > 0
	case 15:
		m.hung = m.node && w.random.IntN(2) == 0
	case 17:
		w.omit(name, m)
	case 20, 21, 22:
		w.bindVolume(name, m)
	case 23:
		m.volume = false
	case 24:
		w.freeze(m)
	}
}

// disconnect and toggleEmptyList exclude each other: while the list lies, a disconnected host looks like a vanished one.
// So does a revoked host whose machine is kept.
func (w *world) disconnect(m *vm) {
	if !w.listEmpty && !w.now.Before(m.visible) {
		m.offline = w.within(4 * time.Minute)
	}
}

// freeze stops a machine for good, while the cloud still lists it.
func (w *world) freeze(m *vm) {
	if m.node && !w.listEmpty && !w.now.Before(m.visible) {
		m.offline, m.overdue = w.now.Add(1000*time.Hour), len(w.pods)%2 == 0
	}
}

// bindVolume lets a pod write to a local volume, on a machine whose Node the autoscaler knows.
func (w *world) bindVolume(name string, m *vm) {
	known := !w.now.Before(m.claimLost) && bytes.Contains(w.stored, []byte(`"node":`+strconv.Quote(name)))
	if known && w.works(m) && len(w.podsOn(name)) > 0 {
		m.volume = true
	}
}

func (w *world) startOutage() {
	if !w.listEmpty && w.random.IntN(2) == 0 && !w.anyVM(func(m *vm) bool { return w.now.Before(m.visible) }) {
		w.outage = w.within(15 * time.Minute)
	}
}

// omit makes the list lack a machine briefly, whether its host is connected or not. Omissions in quick succession would be a long one,
// and a machine without a record might have no trace at all.
func (w *world) omit(name string, m *vm) {
	recorded := bytes.Contains(w.stored, []byte(strconv.Quote(name)))
	if recorded && !w.listEmpty && w.now.Sub(m.omitted) > vanishTime+time.Minute && w.now.Sub(m.visible) > vanishTime {
		m.omitted = w.within(90 * time.Second)
	}
}

// restore puts an older state back, under the same condition as loseState.
func (w *world) restore() {
	if !w.listEmpty && !w.anyVM(func(m *vm) bool { return w.unlisted(m) && !m.token }) {
		w.stored = w.backup.state
		w.restart()
		w.step()
	}
}

func (w *world) unlisted(m *vm) bool { return w.now.Before(m.visible) || w.now.Before(m.omitted) }

func (w *world) toggleEmptyList() {
	w.listEmpty = !w.listEmpty && !w.now.Before(w.outage) && !w.anyVM(func(m *vm) bool {
		return w.now.Before(m.offline) || w.now.Before(m.claimLost) || m.used && !m.node
	})
}

func (w *world) anyVM(is func(*vm) bool) bool {
	return slices.ContainsFunc(w.alive(), func(name string) bool { return is(w.vms[name]) })
}

// followAlerts does what the reasons of stranded machines request of an administrator.
func (w *world) followAlerts() {
	for name, cause := range w.last.Stranded {
		if m := w.vms[name]; (cause == strandedUnverified || cause == strandedNotReady) && m != nil && !m.node {
			w.destroy(m)
		}
	}
	for name, m := range w.last.State.Machines {
		if m.Unlisted && !slices.Contains(w.alive(), name) {
			w.loseState(false)
			return
		}
	}
}

// loseState empties the ConfigMap, and with tokens the Secret too. A machine that then has no trace at all cannot be counted, so the
// state is only lost while the list shows every machine that has no token.
func (w *world) loseState(tokens bool) {
	if w.listEmpty || w.anyVM(func(m *vm) bool { return w.unlisted(m) && (tokens || !m.token) }) {
		return
	}
	if tokens {
		for _, m := range w.vms {
			m.token = false
		}
	}
	w.stored = nil
	w.step()
}
