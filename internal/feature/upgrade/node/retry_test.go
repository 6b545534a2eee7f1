// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
)

// The reasons are spelled out, because hosts of earlier releases report them.
const (
	trialTimedOut = "the node did not confirm the new binary within 5m0s (--upgrade-timeout)"
	trialPanicked = "the new binary exited before the node confirmed it (exit status 2)"
)

// newRevertedFleet returns two hosts, of which the first has just reverted the binary and will do so again.
func newRevertedFleet(t *testing.T, reason string) (*fleet, *member) {
	f := newFleet(t, 2, 2)
	first := f.members[0]
	first.reverts = true
	first.reason = reason
	f.run(30 * time.Second)
	f.want(upgrade.Failed, upgrade.Stopped)
	return f, first
}

func TestInconclusiveFailureIsRetried(t *testing.T) {
	for name, reason := range map[string]string{
		"an outage during the trial":      trialTimedOut,
		"a kill during the check":         "the new binary failed to check the host's configuration (signal: killed): ",
		"a kill during the trial":         "the new binary exited before the node confirmed it (signal: killed)",
		"a full disk during the trial":    "the new binary exited before the node confirmed it (exit status 1)",
		"a full disk at the confirmation": "the new binary exited before the node confirmed it (exit status 0)",
		"kills during the probation":      "the new binary was killed or crashed 3 times after the node confirmed it",
		"a fault of the old binary":       "the running binary failed to check the host's configuration (exit status 1): --policy",
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, first := newRevertedFleet(t, reason)
				first.reverts = false
				f.run(2 * time.Minute)
				f.want(upgrade.Current, upgrade.Current)
			})
		})
	}
}

func TestConclusiveFailureOutlastsItsHost(t *testing.T) {
	for _, reason := range []string{
		trialPanicked,
		"the new binary crashed 3 times after the node confirmed it",
		"the new binary failed to check the host's configuration (exit status 1): a plugin (signal: killed)",
	} {
		synctest.Test(t, func(t *testing.T) {
			f, first := newRevertedFleet(t, reason)
			f.run(10 * time.Minute)
			first.process = nil
			f.run(time.Hour)
			f.wantNoFollower()
			if first.uploads != 1 {
				t.Errorf("%d uploads after %q", first.uploads, reason)
			}
		})
	}
}

func TestRetriesBackOffAndKeepTheRolloutStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, first := newRevertedFleet(t, trialTimedOut)
		first.uploadErr = errDown
		f.run(3 * time.Minute)
		first.uploadErr = nil
		first.uploads = 0
		f.run(20 * time.Minute)
		first.start("v2")
		f.run(2 * time.Hour)
		f.want(upgrade.Failed, upgrade.Stopped)
		f.wantNoFollower()
		if first.uploads != 3 {
			t.Errorf("%d retries, want 3", first.uploads)
		}
	})
}

func TestRetryThatFailsConclusivelyIsTheLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, first := newRevertedFleet(t, trialTimedOut)
		first.reason = trialPanicked
		f.run(time.Hour)
		f.want(upgrade.Failed, upgrade.Stopped)
		if first.uploads != 2 {
			t.Errorf("%d uploads, want 2", first.uploads)
		}
	})
}

func TestRetriesDoNotBlockEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 2)
		f.prove()
		for _, m := range f.members {
			m.reverts = true
			m.reason = trialTimedOut
		}
		f.run(30 * time.Second)
		f.want(upgrade.Failed, upgrade.Failed)
		for _, m := range f.members {
			m.reverts = false
		}
		f.run(2 * time.Minute)
		f.want(upgrade.Current, upgrade.Current)
	})
}

func TestInconclusiveFailureEndsWithItsHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, first := newRevertedFleet(t, trialTimedOut)
		first.connect(false)
		f.run(20 * time.Minute)
		f.want(upgrade.Waiting, upgrade.Current)
	})
}

func TestRemovedRecordOfAnInconclusiveFailureStaysRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, _ := newRevertedFleet(t, trialTimedOut)
		f.run(10 * time.Minute)
		f.members[1].connect(false)
		f.editLease(func(a map[string]string) { delete(a, annotationRecord) })
		f.run(5 * time.Minute)
		f.members[1].connect(true)
		f.run(time.Minute)
		f.want(upgrade.Failed, upgrade.Current)
	})
}

func TestThreeRebootsDuringTrialsAreNoFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 1)
		first := f.members[0]
		first.onChunk = func() { first.forgets = first.uploads <= 3 }
		f.run(5 * time.Minute)
		f.want(upgrade.Waiting, upgrade.Waiting)
		f.run(5 * time.Minute)
		f.want(upgrade.Current, upgrade.Current)
	})
}

func TestTransferResumesSoonAfterAFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 1, 1)
		f.members[0].uploadErr = grpcstatus.Error(codes.ResourceExhausted, "the disk is full")
		f.run(8 * time.Minute)
		f.members[0].uploadErr = nil
		f.run(3 * time.Minute)
		f.want(upgrade.Current)
	})
}
