// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"maps"
	"time"
)

// recentTime is how long before this process became the leader a machine's creation or verification may lie, and still prove that the
// machine belongs to this cluster. A restored backup is assumed to be older.
// For a booting machine, JoinTimeout applies instead if it is longer.
const recentTime = 15 * time.Minute

// Verification records which machines this process knows to belong to this cluster, and so may delete. It is kept only in memory, because a
// cluster restored from a backup would inherit stored data.
type Verification struct {
	// Since is when the process became the leader.
	Since time.Time
	// verified has the machines that the process has started, or whose hosts have been connected to this cluster.
	verified map[string]bool
}

// verifier keeps a restored copy of the cluster from deleting the machines of the original.
type verifier struct {
	in *snapshot
	// current holds the machines that are known to belong to this cluster, including those verified during this decision.
	current Verification
}

// newVerifier marks the machines with a connected host as belonging to this cluster. It requires a new heartbeat or waits for noticeTime,
// because a Node or Lease from a backup is stale until the slot's pod or the node controller corrects it.
func newVerifier(in *snapshot) *verifier {
	leading := in.Verification.Since
	v := &verifier{in: in, current: Verification{Since: leading, verified: map[string]bool{}}}
	maps.Copy(v.current.verified, in.Verification.verified)
	corrected := in.lasted(leading, noticeTime)
	for name, view := range in.Members {
		reported := view.linked() && view.readiness().LastHeartbeatTime.After(leading)
		if reported || corrected && (view.linked() || view.WasConnected) {
			v.verify(name)
		}
	}
	return v
}

func (v *verifier) verify(name string) { v.current.verified[name] = true }

func (v *verifier) forget(name string) { delete(v.current.verified, name) }

// unverified reports whether a machine may work for another cluster, of which this one is a restored copy.
func (v *verifier) unverified(m *poolMachine) bool { return !v.belongsHere(m) && !m.shutItselfDown }

// belongsHere reports whether a machine is known to belong to this cluster.
func (v *verifier) belongsHere(m *poolMachine) bool {
	if v.current.verified[m.name] {
		return true
	}
	if !m.Reinstalled.IsZero() { // the record predates the pool's removal, and proves nothing
		return false
	}
	unfinished := !m.Adopted && m.Ready.IsZero() && (m.view.Token && !m.view.Used || len(m.view.Claims) > 0)
	startedHere := unfinished && m.Created.After(v.current.Since.Add(-max(v.in.JoinTimeout, recentTime)))
	inherited := (unfinished || !m.Ready.IsZero()) && m.Verified.After(v.current.Since.Add(-recentTime))
	return startedHere || inherited
}

// track stores that a disconnected machine belongs to this cluster, because the next leader could not verify that itself. It stores nothing
// for a connected machine, so that even a recent backup does not authorize a deletion.
func (v *verifier) track(m *poolMachine) {
	switch {
	case m.view.linked():
		m.Verified = time.Time{}
	case v.belongsHere(m):
		m.Verified = v.in.Now.Truncate(recentTime / 3) // rounding the time saves ConfigMap updates
	}
}
