// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"maps"
	"time"
)

// recentTime is the least age up to which a booting machine counts as started by this autoscaler. A restored backup is older.
const recentTime = 15 * time.Minute

// verification is what one process has seen for itself. It is not stored, because a restored copy of the cluster would inherit it.
type verification struct {
	// since is when the process became the leader.
	since time.Time
	// verified has the machines that the process has started, or whose hosts have been connected to this cluster.
	verified map[string]bool
}

// verifier keeps a restored copy of the cluster from deleting the machines of the original.
type verifier struct {
	in *snapshot
	// current is the observed verification with the changes of this decision.
	current verification
}

// newVerifier verifies the connected hosts. A restored Node or Lease misleads until the slot's pod or the node controller corrects it.
func newVerifier(in *snapshot) *verifier {
	leading := in.verification.since
	v := &verifier{in: in, current: verification{since: leading, verified: map[string]bool{}}}
	maps.Copy(v.current.verified, in.verification.verified)
	corrected := in.lasted(leading, noticeTime)
	for name, view := range in.members {
		reported := view.linked() && view.readiness().LastHeartbeatTime.After(leading)
		if reported || corrected && (view.linked() || view.wasConnected) {
			v.verify(name)
		}
	}
	return v
}

func (v *verifier) verify(name string) { v.current.verified[name] = true }

func (v *verifier) forget(name string) { delete(v.current.verified, name) }

// unverified reports whether a machine may work for another cluster, of which this one is a restored copy.
func (v *verifier) unverified(m *poolMachine) bool {
	unfinished := !m.Adopted && m.Ready.IsZero() && (m.view.token && !m.view.used || len(m.view.claims) > 0)
	startedHere := unfinished && m.Created.After(v.current.since.Add(-max(v.in.JoinTimeout, recentTime)))
	inherited := (unfinished || !m.Ready.IsZero()) && m.Verified.After(v.current.since.Add(-recentTime))
	return !v.current.verified[m.name] && !startedHere && !inherited
}

// track passes the verification of a disconnected machine on to the next process, which could not repeat it. A connected machine's is
// not stored, so that even a recent backup lacks it.
func (v *verifier) track(m *poolMachine) {
	switch {
	case m.view.linked():
		m.Verified = time.Time{}
	case !v.unverified(m):
		m.Verified = v.in.now.Truncate(recentTime / 3) // the rounding saves writes
	}
}
