// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"context"
	"slices"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// maxReplayAttempts bounds the writes of Replay, which repeats a write after a conflict.
const maxReplayAttempts = 5

// Merge returns the status that a Manager would write for ours, given the stored one. A new terminal phase is withheld while
// containers may be running.
func Merge(stored, ours *v1.PodStatus, mayRun bool, now time.Time) *v1.PodStatus {
	merged, _ := merge(stored, ours, mayRun, now)
	return merged
}

// Replay writes a status that another engine recorded for the pod, which must be a copy from the API server. It does nothing if the
// pod is gone or its status is newer. No Manager may be writing the pod.
func Replay(ctx context.Context, sink Sink, api *v1.Pod, recorded *v1.PodStatus, now time.Time) error {
	uid := api.UID
	recorded = recorded.DeepCopy() // the other engine ran on the host, so the limits are applied again
	normalize(api, recorded)
	recorded.Reason, recorded.Message = validMessage(recorded.Reason, maxIdentifier), validMessage(recorded.Message, maxMessagesPod)
	for attempt := 1; ; attempt++ {
		if api.UID != uid || supersedes(&api.Status, recorded) {
			return nil
		}
		merged := Merge(&api.Status, recorded, false, now)
		keepExitCodes(api, merged)
		more := keepTerminated(api, merged)
		patched, err := patchTo(ctx, sink, api, merged)
		if errdefs.IsInvalidArgument(err) && podrules.Terminal(merged.Phase) { // the phase alone keeps the pod from running again
			patched, err = patchTo(ctx, sink, api, onlyPhase(&api.Status, merged))
		}
		if errdefs.IsConflict(err) && attempt < maxReplayAttempts {
			patched, err = sink.GetPod(ctx, api.Namespace, api.Name)
			more = true
		}
		switch {
		case errdefs.IsNotFound(err):
			return nil
		case err != nil || !more || attempt == maxReplayAttempts:
			return err
		}
		api = patched
	}
}

func patchTo(ctx context.Context, sink Sink, api *v1.Pod, to *v1.PodStatus) (*v1.Pod, error) {
	diff, err := patch(&api.Status, to)
	if diff == nil || err != nil {
		return api, err
	}
	return sink.PatchPodStatus(ctx, types.NamespacedName{Namespace: api.Namespace, Name: api.Name}, api.UID, api.ResourceVersion, diff)
}

// keepExitCodes restores the published exits that the other engine did not observe, and so reported with the fallback code.
func keepExitCodes(api *v1.Pod, merged *v1.PodStatus) {
	for _, st := range allStatuses(merged) {
		for _, state := range []*v1.ContainerState{&st.State, &st.LastTerminationState} {
			if exit := state.Terminated; exit != nil && isSynthetic(exit) {
				if known := knownTermination(podrules.Published(api, st.Name), exit.ContainerID); known != nil {
					state.Terminated = known.DeepCopy()
				}
			}
		}
	}
}

// supersedes reports whether the API status is final, or shows a restart that the recorded status lacks.
func supersedes(api, recorded *v1.PodStatus) bool {
	known := slices.Concat(recorded.InitContainerStatuses, recorded.ContainerStatuses)
	return podrules.Terminal(api.Phase) || slices.ContainsFunc(slices.Concat(api.InitContainerStatuses, api.ContainerStatuses), func(c v1.ContainerStatus) bool {
		old := podrules.FindStatus(known, c.Name)
		return old == nil || old.RestartCount < c.RestartCount
	})
}
