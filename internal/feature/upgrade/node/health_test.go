// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"errors"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
	"github.com/tombolo-dev/tombolo/test/bubble"
)

var errRunc = errors.New("runc is missing")

func TestFaultThatThePreviousVersionCouldNotReportStopsNoRollout(t *testing.T) {
	for version, want := range map[string][]upgrade.State{
		"0.7.0":           {upgrade.Current, upgrade.Current},
		"v0.7.1-g1234567": {upgrade.Current, upgrade.Current},
		"5cf3076":         {upgrade.Current, upgrade.Current},
		"0.8.0-g8b41b45d": {upgrade.Upgrading, upgrade.Waiting},
		"v0.10.0":         {upgrade.Upgrading, upgrade.Waiting},
	} {
		t.Run(version, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				f := newFleet(t, 2, 1)
				first := f.members[0]
				first.version = version
				first.onChunk = func() { first.sandboxErr = errRunc }
				f.run(10 * time.Minute)
				f.want(want...)
			})
		})
	}
}

func TestStoppedRolloutNamesTheFaultThatPreventedTheConfirmation(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 1)
		first := f.members[0]
		first.onChunk = func() { first.sandboxErr = errRunc }
		f.run(5 * time.Minute)
		first.failure = &upgradepb.Failure{
			Sha256:  first.trial,
			Attempt: first.process.attempt.String(),
			Reason:  "the node did not confirm the new binary within 5m0s",
		}
		first.trial = ""
		first.sandboxErr = nil
		first.restart()
		f.run(30 * time.Second)
		f.want(upgrade.Failed, upgrade.Stopped)
		first.wantMessage(errRunc.Error())
		f.members[1].wantMessage(first.name)
	})
}

func TestStoppedRolloutNamesTheFaultOfAnUpgradedHost(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f, first := newSoakingFleet(t, 1)
		first.sandboxErr = errRunc
		f.run(10 * time.Minute)
		f.want(upgrade.Failed, upgrade.Stopped, upgrade.Stopped)
		first.wantMessage(errRunc.Error())
	})
}

func TestHostThatShutsDownDelaysNoOthers(t *testing.T) {
	for name, duringTransfer := range map[string]bool{"before the transfer": false, "during the transfer": true} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				f := newFleet(t, 2, 1)
				first := f.members[0]
				first.vanishes = true
				first.onChunk = func() { first.shutdownErr = errors.New("node is shutting down") }
				if !duringTransfer {
					first.onChunk()
				}
				f.run(2 * time.Minute)
				f.want(upgrade.Waiting, upgrade.Current)
				first.wantMessage("shutting down")

				first.vanishes, first.shutdownErr, first.onChunk = false, nil, nil
				first.restart()
				f.run(2 * time.Minute)
				f.want(upgrade.Current, upgrade.Current)
			})
		})
	}
}
