// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tombolo-dev/tombolo/internal/engine/machine"
)

func TestNewProcessKeepsTheStartOfAnOutageUntilItHasReachedTheHost(t *testing.T) {
	later := &machine.Outage{Since: epoch.Add(time.Hour), Err: errRefused}
	reached := testState()
	reached.Link = later
	for want, state := range map[string]machine.State{
		"since 2026-01-02T03:04:05Z": {Target: reached.Target, Link: later},
		"since 2026-01-02T04:04:05Z": reached,
	} {
		synctest.Test(t, func(t *testing.T) {
			first := newCluster(t, downState())
			first.start()
			first.after(time.Minute)
			first.stop()
			second := run(t, state, first.node())
			second.after(time.Minute)
			if got := second.ready(); !strings.Contains(got, want) {
				t.Errorf("Ready is %s, want it down %s", got, want)
			}
		})
	}
}
