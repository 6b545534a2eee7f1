// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// HookAnswer is an alias of HookResponseTimeout.
//
// Deprecated: Use HookResponseTimeout.
const HookAnswer = HookResponseTimeout

// OwnEnd calls InstanceTermination.
//
// Deprecated: Use InstanceTermination.
func OwnEnd(st *v1.ContainerStatus) *v1.ContainerStateTerminated { return InstanceTermination(st) }

// WorkEnded calls RegularFinished.
//
// Deprecated: Use RegularFinished.
func WorkEnded(pod *v1.Pod, status *cri.PodStatus) bool { return RegularFinished(pod, status) }
