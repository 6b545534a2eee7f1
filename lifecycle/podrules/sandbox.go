// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// Reasons for a new sandbox, worded as the kubelet's messages for the PodReadyToStartContainers condition.
const (
	messageNoSandbox         = "no pod sandbox exists"
	messageSeveralSandboxes  = "multiple pod sandboxes are ready and need to be reconciled"
	messageSandboxNotReady   = "pod sandbox is not ready"
	messageNetworkChanged    = "network namespace mode changed and sandbox needs to be recreated"
	messageSandboxHasNoPodIP = "pod sandbox has no IP address"
)

// SandboxNeed describes whether a pod needs a new sandbox.
type SandboxNeed struct {
	// New is set if a new sandbox is needed. Message then gives the reason.
	New     bool
	Message string
	// Attempt is the attempt number of the sandbox to create, or of the current one if it is usable.
	Attempt uint32
	// SandboxID is the ID of the newest sandbox, or "" if the pod has none.
	SandboxID string
}

// SandboxNeedOf compares the pod spec with its sandboxes, like the kubelet's PodSandboxChanged. A nil status has no sandboxes.
func SandboxNeedOf(pod *v1.Pod, status *cri.PodStatus) SandboxNeed {
	if status == nil || len(status.Sandboxes) == 0 {
		return SandboxNeed{New: true, Message: messageNoSandbox}
	}
	newest := &status.Sandboxes[0]
	need := SandboxNeed{New: true, Attempt: newest.Attempt + 1, SandboxID: newest.ID}
	switch {
	case readySandboxes(status) > 1:
		need.Message = messageSeveralSandboxes
	case !newest.Ready:
		need.Message = messageSandboxNotReady
	case newest.HostNetwork != pod.Spec.HostNetwork:
		need.Message = messageNetworkChanged
	case !pod.Spec.HostNetwork && newest.HasNetwork && len(newest.IPs) == 0:
		need.Message = messageSandboxHasNoPodIP
	default:
		need.New, need.Attempt = false, newest.Attempt
	}
	return need
}

// PastInit reports whether the pod has a ready sandbox that holds a regular container, so that initialization is complete in it.
func PastInit(pod *v1.Pod, status *cri.PodStatus) bool {
	sandbox := status.ReadySandbox()
	return sandbox != nil && hasRegularInstance(pod, status, sandbox.ID)
}

// RegularEverCreated reports whether any sandbox holds a regular container, which proves that the init containers completed once.
func RegularEverCreated(pod *v1.Pod, status *cri.PodStatus) bool {
	return status != nil && hasRegularInstance(pod, status, "")
}

// hasRegularInstance reports whether a regular container exists in the given sandbox, or in any sandbox if sandboxID is "".
func hasRegularInstance(pod *v1.Pod, status *cri.PodStatus, sandboxID string) bool {
	for i := range status.Containers {
		instance := &status.Containers[i]
		if _, kind := Find(pod, instance.Name); kind == RegularContainer && (sandboxID == "" || instance.SandboxID == sandboxID) {
			return true
		}
	}
	return false
}

func readySandboxes(status *cri.PodStatus) int {
	n := 0
	for i := range status.Sandboxes {
		if status.Sandboxes[i].Ready {
			n++
		}
	}
	return n
}
