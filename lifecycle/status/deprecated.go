// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import v1 "k8s.io/api/core/v1"

// EndIsTold calls CompletionReported.
//
// Deprecated: Use CompletionReported.
func EndIsTold(pod *v1.Pod) bool { return CompletionReported(pod) }

// withDeprecatedFields returns the input with its deprecated fields applied to their replacements.
func (in Input) withDeprecatedFields() Input {
	in.SandboxCreated = in.SandboxCreated || in.SandboxMade
	if in.Exited == nil {
		in.Exited = in.Ended
	}
	if in.ActuatedPodResources == nil {
		in.ActuatedPodResources = in.Whole
	}
	return in
}
