// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// setStarted sets the started and ready fields. A running container is started once its postStart hook and startup probe have
// succeeded, and ready once its readiness probe has too. A non-sidecar init container is ready once it has succeeded.
func (g *generator) setStarted(k podrules.ContainerKind, c *v1.Container, newest *cri.ContainerStatus, st, old *v1.ContainerStatus) {
	running := st.State.Running != nil
	switch k {
	case podrules.EphemeralContainer:
		st.Started, st.Ready = nil, false
	case podrules.InitContainer:
		st.Started = &running
		st.Ready = st.State.Terminated != nil && st.State.Terminated.ExitCode == 0
	default:
		started, ready := previousFlags(st, old)
		started = running && !g.starting(newest) && g.passed(podrules.StartupProbe, c.StartupProbe, st, started)
		st.Started = &started
		st.Ready = started && !g.exitedSince(newest) && g.passed(podrules.ReadinessProbe, c.ReadinessProbe, st, ready)
	}
}

// exitedSince reports whether a container that the runtime status shows as running is known to have exited since.
func (g *generator) exitedSince(r *cri.ContainerStatus) bool {
	return r != nil && g.in.Exited(r)
}

// previousFlags returns the started and ready fields of the previous status, if it showed the same instance as running.
func previousFlags(st, old *v1.ContainerStatus) (started, ready bool) {
	if old == nil || old.State.Running == nil || old.ContainerID == "" || old.ContainerID != st.ContainerID {
		return false, false
	}
	return old.Started != nil && *old.Started, old.Ready
}

// passed reports whether a probe is undefined or has succeeded. While the result is unknown it returns before, the previous value.
func (g *generator) passed(kind podrules.ProbeKind, probe *v1.Probe, st *v1.ContainerStatus, before bool) bool {
	if probe == nil {
		return true
	}
	r := g.in.Runtime.Newest(st.Name)
	if r == nil {
		return before
	}
	switch g.in.Probes.ProbeResult(kind, r.ID) {
	case podrules.ProbeSucceeded:
		return true
	case podrules.ProbeFailed:
		return false
	default:
		return before
	}
}
