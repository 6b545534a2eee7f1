// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
)

// newSoakingFleet returns three hosts with the default soak time. The first has run the new binary for about 20 s.
func newSoakingFleet(t *testing.T, limit int) (*fleet, *member) {
	f := newFleet(t, 3, limit)
	f.editLease(func(a map[string]string) { delete(a, annotationSoakTime) })
	f.run(settleTime + 24*time.Second)
	f.want(upgrade.Current, upgrade.Waiting, upgrade.Waiting)
	return f, f.members[0]
}

func (f *fleet) wantNoFollower() {
	f.t.Helper()
	for _, m := range f.members[1:] {
		if m.uploads != 0 {
			f.t.Fatalf("%s was sent the binary", m.name)
		}
	}
}

// revert is what a host does after a crash loop.
func (m *member) revert() {
	m.failure = &upgradepb.Failure{Sha256: m.installed, Attempt: m.process.attempt.String(), Reason: "it crashed 3 times"}
	m.installed = "old"
	m.restart()
}

func TestOnlyTheFirstHostSoaksBeforeOthersFollow(t *testing.T) {
	for _, limit := range []int{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			f, _ := newSoakingFleet(t, limit)
			f.run(defaultSoakTime - time.Minute)
			f.wantNoFollower()
			f.members[1].wantMessage("Waiting until the host of edge-0 has been healthy with v2 for 5m")
			f.run(2 * time.Minute)
			f.want(upgrade.Current, upgrade.Current, upgrade.Current)
			f.run(monitorTime + defaultSoakTime)
			f.editLease(func(a map[string]string) {
				if a[annotationRecord] != `{"version":"1","turns":{}}` {
					t.Errorf("after the watch, the record is %s", a[annotationRecord])
				}
			})
		})
	}
}

func TestFirstHostThatBreaksStopsTheRollout(t *testing.T) {
	broken := errors.New("broken")
	for name, c := range map[string]struct {
		fault func(*fleet, *member)
		want  upgrade.State
	}{
		"its runtime fails":     {func(_ *fleet, m *member) { m.runtimeErr = broken }, upgrade.Failed},
		"its pod network fails": {func(_ *fleet, m *member) { m.networkErr = broken }, upgrade.Failed},
		"it reverts":            {func(_ *fleet, m *member) { m.revert() }, upgrade.Failed},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, first := newSoakingFleet(t, 3)
				c.fault(f, first)
				f.run(2 * monitorTime)
				f.want(c.want, upgrade.Stopped, upgrade.Stopped)
				f.wantNoFollower()
				f.members[1].wantMessage("edge-0")
				if first.uploads != 1 {
					t.Errorf("the first host had %d uploads", first.uploads)
				}
			})
		})
	}
}

func TestStoppedRolloutResumesAfterAnotherSoak(t *testing.T) {
	for name, c := range map[string]struct {
		resume func(*member)
		want   upgrade.State
	}{
		"the host recovers": {func(m *member) { m.runtimeErr = nil }, upgrade.Current},
		"the host is held":  {func(m *member) { m.annotate(upgrade.AnnotationHold, "true") }, upgrade.Current},
		"the record is removed": {func(m *member) {
			m.fleet.editLease(func(a map[string]string) { delete(a, annotationRecord) })
		}, upgrade.Current},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, first := newSoakingFleet(t, 1)
				first.runtimeErr = errors.New("broken")
				f.run(10 * time.Minute)
				c.resume(first)
				f.run(defaultSoakTime - time.Minute)
				if f.members[1].uploads+f.members[2].uploads > 1 {
					t.Error("both hosts followed before any host had soaked")
				}
				f.run(3 * time.Minute)
				f.want(c.want, upgrade.Current, upgrade.Current)
			})
		})
	}
}

func TestHostThatKeepsRestartingNeverPassesTheSoak(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, first := newSoakingFleet(t, 1)
		for range 20 {
			first.restart()
			f.run(defaultSoakTime - time.Minute)
		}
		f.wantNoFollower()
	})
}

func TestHostOnABadLinkPassesTheSoak(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, first := newSoakingFleet(t, 1)
		for range 10 {
			first.connect(false)
			f.run(20 * time.Second)
			first.connect(true)
			f.run(time.Minute)
		}
		f.want(upgrade.Current, upgrade.Current, upgrade.Current)
	})
}

func TestHostThatBreaksAfterTheSoak(t *testing.T) {
	for name, c := range map[string]struct {
		after time.Duration
		fault func(*member)
		want  [2]upgrade.State
	}{
		"it dies within the watch": {monitorTime / 2, func(m *member) { m.connect(false) }, [2]upgrade.State{upgrade.Failed, upgrade.Current}},
		"it fails within the watch": {
			monitorTime / 2, func(m *member) { m.runtimeErr = errDown }, [2]upgrade.State{upgrade.Failed, upgrade.Stopped},
		},
		"it dies after the watch":    {2 * monitorTime, func(m *member) { m.connect(false) }, [2]upgrade.State{upgrade.Current, upgrade.Current}},
		"it reverts after the watch": {2 * monitorTime, (*member).revert, [2]upgrade.State{upgrade.Failed, upgrade.Stopped}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, _ := newSoakingFleet(t, 1)
				second, late := f.members[1], f.members[2]
				late.connect(false)
				f.run(c.after)
				c.fault(second)
				late.connect(true)
				f.run(10 * time.Minute)
				f.want(upgrade.Current, c.want[0], c.want[1])
			})
		})
	}
}

func TestSoakOfARemovedNodeProvesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, first := newSoakingFleet(t, 3)
		first.process = nil
		f.run(lockTTLs[soaking] + time.Minute)
		if f.members[1].uploads+f.members[2].uploads != 1 {
			t.Error("the rollout did not continue with exactly one host")
		}
	})
}

func TestBrokenHostDoesNotStopAnotherVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, first := newSoakingFleet(t, 1)
		first.runtimeErr = errors.New("broken")
		f.run(10 * time.Minute)
		f.members[1].start("v3")
		f.run(time.Minute)
		f.want(upgrade.Failed, upgrade.Current, upgrade.Stopped)
	})
}

func TestOnlyARollbackNeedsNoCanary(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 3, 1)
		f.editLease(func(a map[string]string) { delete(a, annotationSoakTime) })
		deploy := func(version string, duration time.Duration) {
			for _, m := range f.members {
				m.version = m.process.Version
				m.start(version)
			}
			f.run(duration)
		}
		deploy("1.0.0", 2*defaultSoakTime)
		deploy("2.0.0", 2*defaultSoakTime)
		deploy("1.0.0", defaultSoakTime/2)
		f.want(upgrade.Current, upgrade.Current, upgrade.Current)
		deploy("2.0.0", defaultSoakTime/2) // the hosts have run this binary too, but it was rolled back
		f.want(upgrade.Current, upgrade.Waiting, upgrade.Waiting)
	})
}
