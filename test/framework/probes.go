// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import v1 "k8s.io/api/core/v1"

// HTTPPort is where web servers of pods listen.
const HTTPPort = 8080

// NewProbe runs every second, with the given failure threshold.
func NewProbe(failures int32, handler v1.ProbeHandler) *v1.Probe {
	return &v1.Probe{ProbeHandler: handler, PeriodSeconds: 1, TimeoutSeconds: 1, FailureThreshold: failures}
}

// ExecHandler returns a probe handler that runs a shell script.
func ExecHandler(script string) v1.ProbeHandler {
	return v1.ProbeHandler{Exec: &v1.ExecAction{Command: []string{"sh", "-c", script}}}
}

// WithLivenessProbe sets the liveness probe of the first container.
func WithLivenessProbe(p *v1.Probe) func(*v1.Pod) {
	return func(pod *v1.Pod) { pod.Spec.Containers[0].LivenessProbe = p }
}

// WithReadinessProbe sets the readiness probe of the first container.
func WithReadinessProbe(p *v1.Probe) func(*v1.Pod) {
	return func(pod *v1.Pod) { pod.Spec.Containers[0].ReadinessProbe = p }
}

// TolerantProbe is a probe whose first failure counts, but that does not fail because the machine is busy.
func TolerantProbe(handler v1.ProbeHandler) *v1.Probe {
	p := NewProbe(1, handler)
	p.PeriodSeconds, p.TimeoutSeconds = 2, 20
	return p
}
