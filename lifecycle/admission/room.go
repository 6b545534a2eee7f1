// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"cmp"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
)

// ReasonNoRoom is the reason of a Pending pod that does not fit beside the other large pods.
const ReasonNoRoom = "WaitingForRoom"

const (
	// maxLargePodsBytes bounds the active pods that are not small.
	maxLargePodsBytes = 64 << 20
	// maxNamespaceBytes bounds those of one namespace, so that it leaves room for any pod of another.
	maxNamespaceBytes = maxLargePodsBytes - maxPodBytes
)

// room is the weight of the large pods, by namespace.
type room map[string]int

func roomTakenBy(pods []*v1.Pod) room {
	taken := room{}
	for _, pod := range pods {
		if bytes, _ := weigh(pod); bytes > smallPodBytes {
			taken[pod.Namespace] += bytes
		}
	}
	return taken
}

// exceededBy describes the limit that a further pod would exceed, or returns "" if it fits.
func (r room) exceededBy(namespace string, bytes int) string {
	total := 0
	for _, taken := range r {
		total += taken
	}
	switch {
	case r[namespace]+bytes > maxNamespaceBytes:
		return fmt.Sprintf("a namespace's large pods on the node may have %d MiB together", maxNamespaceBytes>>20)
	case total+bytes > maxLargePodsBytes:
		return fmt.Sprintf("the node's large pods may have %d MiB together", maxLargePodsBytes>>20)
	}
	return ""
}

// AwaitsRoom reports whether the pod's status has ReasonNoRoom, so that Trim applies to it.
func AwaitsRoom(pod *v1.Pod) bool { return heldFor(pod, ReasonNoRoom) }

// WithRoom returns those of the waiting pods that fit together beside the active ones. Older pods come first.
func WithRoom(waiting, active []*v1.Pod) (fitting []*v1.Pod) {
	taken := roomTakenBy(active)
	for _, pod := range slices.SortedFunc(slices.Values(waiting), olderFirst) {
		if bytes := reportedWeight(pod); taken.exceededBy(pod.Namespace, bytes) == "" {
			taken[pod.Namespace] += bytes
			fitting = append(fitting, pod)
		}
	}
	return fitting
}

func olderFirst(a, b *v1.Pod) int {
	return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.UID, b.UID))
}

// reportedWeight returns the weight in the status of a pod that awaits room, rounded up. If the message has none, it assumes the most.
func reportedWeight(pod *v1.Pod) int {
	var kib uint16
	if _, err := fmt.Sscanf(pod.Status.Message, rejectedPrefix+weightFormat, &kib); err != nil {
		return maxPodBytes
	}
	return min((int(kib)+1)<<10, maxPodBytes)
}
