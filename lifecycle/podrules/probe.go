// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

// ProbeKind is the type of a probe: startup, liveness or readiness.
type ProbeKind string

// Probe kinds, named as in the kubelet's metrics.
const (
	StartupProbe   ProbeKind = "Startup"
	LivenessProbe  ProbeKind = "Liveness"
	ReadinessProbe ProbeKind = "Readiness"
)

// ProbeResult is the result of a probe after its success and failure thresholds are applied.
type ProbeResult int

// Probe results. ProbeUnknown means that the probe has not reached either threshold yet.
const (
	ProbeUnknown ProbeResult = iota
	ProbeSucceeded
	ProbeFailed
)

// ProbeResults provides probe results by container ID, so that one instance's result never affects the next. It must not block.
type ProbeResults interface {
	ProbeResult(kind ProbeKind, containerID string) ProbeResult
}
