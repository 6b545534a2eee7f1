// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"time"
)

const (
	// stoppedTime is how long one leader must see a machine powered off, which rules out a power cycle and a slow start.
	stoppedTime = 15 * time.Minute
	// linkedPrecision rounds the stored time of a link, which saves ConfigMap updates.
	linkedPrecision = 10 * time.Minute
)

// trackStopped records when a machine last had a link and since when it has been powered off, and concludes whether it has shut itself
// down.
func (t *tracker) trackStopped(m *poolMachine) {
	switch {
	case t.in.ShutdownAfter == 0:
		m.Linked = time.Time{}
	case m.view.linked(): // the heartbeat counts, because a Node still looks Ready when its cluster starts again
		m.Linked = m.view.readiness().LastHeartbeatTime.UTC().Truncate(linkedPrecision)
	}
	m.Stopped = t.in.since(t.in.Stopped[m.name] && !m.view.linked(), m.Stopped)

	staysOff := t.in.listedAfter(m.Stopped, stoppedTime) && t.in.listedAfter(t.in.Verification.Since, stoppedTime)
	// Without a record of its link, the machine may have had one until the autoscaler first found it NotReady.
	overdue := t.in.ShutdownAfter > 0 && t.in.listedAfter(cmp.Or(m.Linked, m.NotReady), t.in.ShutdownAfter+stoppedTime)
	m.shutItselfDown = staysOff && overdue && !m.protectionUnknown()
}

// protectionUnknown reports whether the machine has lost both its record and its Node, which alone showed whether an annotation or a local
// volume protects it.
func (m *poolMachine) protectionUnknown() bool {
	return m.Adopted && len(m.view.Claims) == 0
}
