// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
)

func TestDeclinedUpgradeStopsNoOtherHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 3, 1)
		first := f.members[0]
		first.reverts = true
		first.hasOtherName = true
		first.reason = "the new binary failed to check the host's configuration (exit status 1): " +
			"Error: the host declines this upgrade: it has a file"
		f.run(5 * time.Minute)
		f.want(upgrade.Disabled, upgrade.Current, upgrade.Current)
		first.wantMessage("The host declined the upgrade: it has a file")
		if attempt := first.failure.GetAttempt(); !strings.HasSuffix(attempt, "+other-name") {
			t.Errorf("the attempt is %q", attempt)
		}
		first.start("v2")
		f.run(time.Hour)
		if first.uploads != 1 || slices.Contains(first.events, reasonFailed) {
			t.Errorf("%d uploads, and the events %v", first.uploads, first.events)
		}

		first.reverts = false
		first.annotate(upgrade.AnnotationRetry, "1")
		f.run(time.Minute)
		f.want(upgrade.Current, upgrade.Current, upgrade.Current)
	})
}
