// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
)

// trackInstallation marks the machines of a previous installation. They stay unverified until their hosts reconnect, because the pool may
// have been moved to another cluster in the meantime.
func (t *tracker) trackInstallation() {
	if t.in.Installation == (state.Installation{}) {
		return
	}
	t.plan.State.Installation = t.in.Installation
	if !t.in.Installation.Follows(t.in.State.Installation) {
		return
	}
	for _, m := range t.machines.all {
		m.Reinstalled = t.in.Now
		t.plan.notify(v1.EventTypeNormal, "AwaitingMachine", "The pool was put back, and keeps machine %s until its host reconnects", m.name)
	}
}

// trackReturn ends the wait for a machine of a previous installation. It requires a new heartbeat, because the Node may still look Ready.
func (t *tracker) trackReturn(m *poolMachine) {
	if m.view.linked() && m.view.readiness().LastHeartbeatTime.After(m.Reinstalled) {
		m.Reinstalled = time.Time{}
	}
}
