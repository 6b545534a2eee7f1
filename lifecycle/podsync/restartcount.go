// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// restartNumber returns the restart count for a container's next instance. The count never decreases, even if the runtime lost
// containers, and never collides with an existing log file. An instance whose start never began has no log file, and passes on its count.
//
// newest is the newest instance or nil, published is the count in the API status, and logs is the result of Logs.RestartCount
// (it may be zero unless logsNeeded).
func restartNumber(newest *cri.ContainerStatus, published, logs int32) int32 {
	n := max(published, logs)
	switch {
	case newest == nil:
		return n
	case newest.State == cri.ContainerCreated:
		return max(n, newest.RestartCount)
	default:
		return max(n, newest.RestartCount+1)
	}
}

// logsNeeded reports whether the runtime may have lost instances or a start, so that the log files must be checked.
func logsNeeded(newest *cri.ContainerStatus, published int32) bool {
	return newest == nil || newest.State == cri.ContainerCreated || newest.RestartCount < published
}

// publishedRestarts returns the container's highest restart count in the API status and the cached status, or 0.
func publishedRestarts(pod *v1.Pod, cached v1.PodStatus, container string) (n int32) {
	for _, status := range []*v1.ContainerStatus{podrules.Published(pod, container), podrules.Published(&v1.Pod{Status: cached}, container)} {
		if status != nil {
			n = max(n, status.RestartCount)
		}
	}
	return n
}
