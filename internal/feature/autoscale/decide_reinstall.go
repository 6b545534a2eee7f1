// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// installation identifies one installation of the pool's autoscaler by the UIDs of its objects. It is zero if it is unknown.
type installation struct {
	ConfigMap  types.UID `json:"configMap"`
	Deployment types.UID `json:"deployment"`
}

// follows reports whether the autoscaler was removed and put back in the cluster that stored previous. A restored copy of that cluster
// differs in both UIDs or in neither.
func (i installation) follows(previous installation) bool {
	return i.ConfigMap != "" && i.ConfigMap == previous.ConfigMap && i.Deployment != previous.Deployment
}

// trackInstallation takes over the machines of a previous installation. Their hosts may never connect again, because they have shut down
// or the pool's address has changed, so nothing else would verify them.
func (t *tracker) trackInstallation() {
	if t.in.installation == (installation{}) {
		return
	}
	t.plan.state.Installation = t.in.installation
	if !t.in.installation.follows(t.in.state.Installation) {
		return
	}
	for _, m := range t.machines.all {
		if m.Unverified {
			continue
		}
		t.verifier.verify(m.name)
		m.Reinstalled = t.in.now
		t.plan.notify(v1.EventTypeNormal, "AwaitingMachine", "The pool was put back, and machine %s has %s to reconnect", m.name, t.in.JoinTimeout)
	}
}

// trackReturn ends the wait for a machine of a previous installation. It requires a new heartbeat, because the Node may still look Ready.
func (t *tracker) trackReturn(m *poolMachine) {
	if m.view.linked() && m.view.readiness().LastHeartbeatTime.After(m.Reinstalled) {
		m.Reinstalled = time.Time{}
	}
}
