// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"cmp"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// FindStatus returns a pointer to the named container's entry in statuses, or nil.
func FindStatus(statuses []v1.ContainerStatus, name string) *v1.ContainerStatus {
	for i := range statuses {
		if statuses[i].Name == name {
			return &statuses[i]
		}
	}
	return nil
}

// Published returns a pointer to the named init or regular container's entry in pod.Status, or nil.
func Published(pod *v1.Pod, name string) *v1.ContainerStatus {
	return cmp.Or(FindStatus(pod.Status.InitContainerStatuses, name), FindStatus(pod.Status.ContainerStatuses, name))
}

// InstanceTermination returns the terminated state of the instance that st.ContainerID names, or nil if it has not exited or
// the state is unknown. For a container that is waiting to restart, that state is in lastState.
func InstanceTermination(st *v1.ContainerStatus) *v1.ContainerStateTerminated {
	if st.State.Terminated != nil {
		return st.State.Terminated
	}
	last := st.LastTerminationState.Terminated
	if st.State.Waiting != nil && last != nil && last.ContainerID != "" && last.ContainerID == st.ContainerID {
		return last
	}
	return nil
}

// IsHistory reports whether the runtime's newest instance of a container (nil for none) predates the instance in the reported
// status, which the runtime has since removed. It compares restart counts, because the host's clock may have been stepped.
func IsHistory(newest *cri.ContainerStatus, reported *v1.ContainerStatus) bool {
	if newest == nil || newest.State == cri.ContainerRunning || reported == nil || reported.State.Running == nil && InstanceTermination(reported) == nil {
		return false
	}
	return reported.ContainerID != "" && reported.ContainerID != cri.APIContainerID(newest.ID) && newest.RestartCount < reported.RestartCount
}
