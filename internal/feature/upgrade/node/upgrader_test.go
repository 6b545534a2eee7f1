// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clienttesting "k8s.io/client-go/testing"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
)

func TestRolloutKeepsTheLimit(t *testing.T) {
	for _, limit := range []int{1, 2} {
		t.Run(fmt.Sprint(limit), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFleet(t, 3, limit)
				f.run(2 * time.Minute)
				f.want(upgrade.Current, upgrade.Current, upgrade.Current)
				if f.peak != limit {
					t.Errorf("%d hosts were on trial at once", f.peak)
				}
				for _, m := range f.members {
					if !slices.Equal(m.events, []string{reasonStarted, reasonUpgraded}) {
						t.Errorf("%s has the events %v", m.name, m.events)
					}
				}
			})
		})
	}
}

func TestLimitOfZeroPausesTheRollout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 1, 0)
		f.run(time.Minute)
		f.members[0].wantMessage("paused")
		f.editLease(func(a map[string]string) { a[annotationLimit] = "1" })
		f.run(time.Minute)
		f.want(upgrade.Current)
	})
}

func TestNodeThatLosesTheRaceForALockWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, raced := newFleet(t, 1, 1), false
		f.client.PrependReactor("update", "leases", func(action clienttesting.Action) (bool, runtime.Object, error) {
			if raced {
				return false, nil, nil
			}
			raced = true
			lease := action.(clienttesting.UpdateAction).GetObject().(*coordinationv1.Lease)
			lease.Annotations[annotationRecord] = `{"version":"1","turns":{"rival":{"target":"v2","phase":"sending","expires":"2000-01-01T00:02:00Z"}}}`
			must(t, f.client.Tracker().Update(action.GetResource(), lease, lease.Namespace))
			return true, nil, apierrors.NewConflict(action.GetResource().GroupResource(), lease.Name, errors.New("modified"))
		})
		f.run(time.Minute)
		f.want(upgrade.Waiting)
		f.run(2 * time.Minute) // the other node never renews its upgrade lock, like a crashed process
		f.want(upgrade.Current)
	})
}

func TestFailureStopsTheRolloutUntilItIsResumed(t *testing.T) {
	for name, c := range map[string]struct {
		resume func(*fleet)
		want   upgrade.State
	}{
		"hold":  {func(f *fleet) { f.members[0].annotate(upgrade.AnnotationHold, "true") }, upgrade.Held},
		"retry": {func(f *fleet) { f.members[0].annotate(upgrade.AnnotationRetry, "1") }, upgrade.Current},
		"removal of the record": {
			func(f *fleet) { f.editLease(func(a map[string]string) { delete(a, annotationRecord) }) }, upgrade.Failed,
		},
		"new version": {func(f *fleet) { f.members[0].start("v3"); f.members[1].start("v3") }, upgrade.Current},
		"new version without the failed node": {
			func(f *fleet) { f.members[0].process = nil; f.members[1].start("v3") }, upgrade.Failed,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFleet(t, 2, 1)
				bad, other := f.members[0], f.members[1]
				bad.reverts = true
				f.run(time.Minute)
				if !slices.Contains(bad.events, reasonFailed) || !slices.Equal(other.events, []string{reasonStopped}) {
					t.Errorf("the events are %v and %v", bad.events, other.events)
				}
				bad.start("v2")
				f.run(20 * time.Minute)
				f.want(upgrade.Failed, upgrade.Stopped)
				bad.wantMessage("it  crashed. Deploy another version")
				other.wantMessage("kubectl -n tombolo annotate lease host-upgrades tombolo.dev/host-upgrades-")
				if failed := testutil.ToFloat64(bad.process.metrics.state.WithLabelValues("Failed")); failed != 1 || bad.uploads != 1 || other.uploads != 0 {
					t.Errorf("the metric is %v after %d and %d uploads", failed, bad.uploads, other.uploads)
				}
				bad.reverts = false
				c.resume(f)
				f.run(2 * time.Minute)
				f.want(c.want, upgrade.Current)
			})
		})
	}
}

func TestFourthRestartWithoutTheBinaryStopsTheRollout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 1)
		bad, other := f.members[0], f.members[1]
		bad.forgets = true
		f.run(20 * time.Minute)
		f.want(upgrade.Failed, upgrade.Stopped)
		bad.wantMessage("restarted 5 times")
		if bad.uploads != 5 || other.uploads != 0 {
			t.Errorf("the hosts had %d and %d uploads, want 5 and 0", bad.uploads, other.uploads)
		}
		bad.forgets = false
		f.run(15 * time.Minute)
		f.want(upgrade.Current, upgrade.Current)
	})
}

func TestLinkChangeDuringATransferIsNotTheRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 1)
		m := f.members[0]
		m.lingers, m.onChunk = true, func() { m.connect(true); m.onChunk = nil }
		f.run(30 * time.Second)
		f.want(upgrade.Upgrading, upgrade.Waiting)
		m.trial = m.process.binary.Sum
		m.restart()
		f.run(time.Minute)
		f.want(upgrade.Current, upgrade.Current)
	})
}

func TestFailureCancelsATransferInProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 2)
		f.prove()
		slow, bad := f.members[0], f.members[1]
		bad.reverts = true
		slow.onChunk = func() { time.Sleep(time.Second); bad.process.step(t.Context()) }
		f.run(2 * time.Minute)
		f.want(upgrade.Stopped, upgrade.Failed)
		if f.peak != 0 {
			t.Error("the host received the whole binary")
		}
	})
}

func TestSlowTransferKeepsItsLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 1)
		slow, other := f.members[0], f.members[1]
		slow.rate = chunkBytes / 50
		slow.onChunk = func() { other.process.step(t.Context()) }
		f.run(stepPeriod)
		if slow.trial == "" || other.uploads != 0 {
			t.Errorf("the slow host tries %q, and the other one had %d uploads", slow.trial, other.uploads)
		}
	})
}

func TestHeldAndAbsentHostsDelayNoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 4, 1)
		f.members[0].annotate(upgrade.AnnotationHold, "")
		f.members[1].connect(false)
		f.members[2].onChunk = func() { f.members[2].annotate(upgrade.AnnotationHold, "true") }
		f.run(time.Minute)
		f.want(upgrade.Held, upgrade.Waiting, upgrade.Held, upgrade.Current)
		f.members[0].annotate(upgrade.AnnotationHold, "false")
		f.members[1].connect(true)
		f.run(time.Minute)
		f.want(upgrade.Current, upgrade.Current, upgrade.Held, upgrade.Current)
	})
}

func TestHostThatDoesNotReturnDelaysTheRollout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 1)
		m := f.members[0]
		m.vanishes = true
		f.run(14 * time.Minute)
		f.want(upgrade.Upgrading, upgrade.Waiting)
		f.run(2 * time.Minute)
		f.want(upgrade.Failed, upgrade.Current)
		m.vanishes, m.trial = false, ""
		m.connect(true)
		f.run(2 * time.Minute)
		f.want(upgrade.Current, upgrade.Current)
	})
}

func TestRestartedNodeConfirmsOnlyWithAWorkingRuntime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 1)
		m := f.members[0]
		f.run(settleTime - stepPeriod)
		m.runtimeErr = errors.New("containerd is down")
		m.start("v2")
		f.run(3 * time.Minute)
		f.want(upgrade.Upgrading, upgrade.Waiting)
		m.wantMessage("containerd is down")
		m.runtimeErr = nil
		f.run(time.Minute)
		f.want(upgrade.Current, upgrade.Current)
	})
}

func TestConfirmationRequiresAPodNetworkThatWasReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 2)
		f.prove()
		broken, without := f.members[0], f.members[1]
		without.networkErr = errors.New("no CNI configuration")
		broken.onChunk = func() { broken.networkErr = without.networkErr }
		f.run(time.Minute)
		f.want(upgrade.Upgrading, upgrade.Current)
		broken.wantMessage("no CNI configuration")
	})
}

func TestConfirmationRequiresATestSandboxThatStartedBefore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 2)
		f.prove()
		broken, blocked := f.members[0], f.members[1]
		blocked.sandboxErr = errors.New("the CNI plugin crashes")
		broken.onChunk = func() { broken.sandboxErr = blocked.sandboxErr }
		f.run(time.Minute)
		f.want(upgrade.Upgrading, upgrade.Current)
		broken.wantMessage("the CNI plugin crashes")
	})
}

func TestNodeConfirmsNoOtherBinary(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 1, 1)
		m := f.members[0]
		m.trial = "other"
		f.run(time.Minute)
		f.want(upgrade.Waiting)
		if m.installed != "old" || m.uploads != 0 {
			t.Errorf("the host has installed %q after %d uploads", m.installed, m.uploads)
		}
	})
}

func TestFailingTransferBacksOffAndDelaysNoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 1)
		m := f.members[0]
		m.uploadErr = grpcstatus.Error(codes.ResourceExhausted, "the disk is full")
		f.run(time.Hour)
		f.want(upgrade.Waiting, upgrade.Current)
		m.wantMessage("the disk is full")
		if m.uploads != 16 {
			t.Errorf("the host had %d uploads in an hour, want 16", m.uploads)
		}
		m.uploadErr = nil
		m.annotate(upgrade.AnnotationRetry, "1")
		f.run(30 * time.Second)
		f.want(upgrade.Current, upgrade.Current)
	})
}

func TestHostThatCannotBeUpgradedIsLeftAlone(t *testing.T) {
	for message, prepare := range map[string]func(*fakeHost){
		"set --allow-upgrades":        func(h *fakeHost) { h.denied = "set\n--allow-upgrades" },
		"replace its binary":          func(h *fakeHost) { h.stateErr = grpcstatus.Error(codes.Unimplemented, "unknown service") },
		`unknown architecture "../x"`: func(h *fakeHost) { h.arch = "../x" },
		"tombolo-linux-mips64":        func(h *fakeHost) { h.arch = "mips64" },
	} {
		t.Run(message, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFleet(t, 1, 1)
				m := f.members[0]
				prepare(m.fakeHost)
				f.run(10 * time.Minute)
				f.want(upgrade.Disabled)
				m.wantMessage(message)
				if requests := len(f.client.Actions()); m.calls != 1 || m.uploads != 0 || len(m.events) != 0 || requests != 1 {
					t.Errorf("%d calls, %d uploads, %d API requests and the events %v", m.calls, m.uploads, requests, m.events)
				}
				if m.Node().Annotations[upgrade.AnnotationVersion] != "v1" || testutil.ToFloat64(m.process.metrics.version.WithLabelValues("v1")) != 1 {
					t.Error("the annotation or the metric lacks the host's version")
				}
			})
		})
	}
}

func TestCurrentHostCausesNoTraffic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 1, 1)
		f.run(monitorTime + time.Minute)
		calls, requests := f.members[0].calls, len(f.client.Actions())
		f.run(time.Hour)
		f.want(upgrade.Current)
		if f.members[0].calls != calls || len(f.client.Actions()) != requests {
			t.Errorf("%d calls and %d API requests", f.members[0].calls-calls, len(f.client.Actions())-requests)
		}
	})
}

func TestUnusableLeaseStopsTheRollout(t *testing.T) {
	for message, annotation := range map[string][2]string{
		"newer release":   {annotationRecord, `{"version":"2"}`},
		"damaged":         {annotationRecord, `{`},
		"number of hosts": {annotationLimit, "-1"},
		"a duration":      {annotationSoakTime, "5"},
	} {
		t.Run(message, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFleet(t, 1, 1)
				f.editLease(func(a map[string]string) { a[annotation[0]] = annotation[1] })
				f.run(time.Minute)
				f.want(upgrade.Stopped)
				f.members[0].wantMessage(message)
			})
		})
	}
}

func TestNodeWithoutALeaseUpgradesItsHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 1, 0)
		f.lease = types.NamespacedName{}
		f.members[0].start("v2")
		f.run(time.Minute)
		f.want(upgrade.Current)
	})
}
