// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// keepTerminated keeps the published status of a non-restartable terminated container that is running again, as init containers
// do in a new sandbox, until it exits again. The API server would otherwise reject the whole status update. If the container
// exited again in between, that exit is published first, and more reports that another update must follow.
func keepTerminated(api *v1.Pod, merged *v1.PodStatus) (more bool) {
	all := podrules.HasRestartAllRule(api)
	// This mirrors API server validation, which considers only the exit code, unlike mayStartAgain.
	restartable := func(published *v1.ContainerStatus) bool {
		c, kind := podrules.Find(api, published.Name)
		return c != nil && kind != podrules.EphemeralContainer && (all || podrules.Restartable(api, c, published.State.Terminated.ExitCode))
	}
	for kind, next := range allStatuses(merged) {
		published := findStatus(&api.Status, kind, next.Name)
		if published == nil || published.State.Terminated == nil || next.State.Terminated != nil || restartable(published) {
			continue
		}
		if last := next.LastTerminationState.Terminated; last != nil && last.ContainerID != published.State.Terminated.ContainerID {
			next.State, next.LastTerminationState = next.LastTerminationState, *published.State.DeepCopy()
			next.Ready, more = false, true
			continue
		}
		*next = *published.DeepCopy()
	}
	return more
}
