// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

func TestRecordIsHistoryIfALaterRunIsKnown(t *testing.T) {
	const later = "containerd://later"
	ended := &v1.ContainerStateTerminated{ContainerID: later}
	over, waiting := v1.ContainerState{Terminated: ended}, v1.ContainerState{Waiting: &v1.ContainerStateWaiting{}}
	first := &cri.ContainerStatus{ID: "first", State: cri.ContainerExited}
	publishedExit := &v1.ContainerStatus{ContainerID: later, RestartCount: 1, State: over}
	for _, tt := range []struct {
		desc      string
		record    *cri.ContainerStatus
		published *v1.ContainerStatus
		want      bool
	}{
		{"a later run exited", first, publishedExit, true},
		{"a later run is waiting to restart", first, &v1.ContainerStatus{
			ContainerID: later, RestartCount: 1, State: waiting, LastTerminationState: over,
		}, true},
		{"a later run is running", first, &v1.ContainerStatus{
			ContainerID: later, RestartCount: 1, State: v1.ContainerState{Running: &v1.ContainerStateRunning{}},
		}, true},
		{"a later one never ran", first, &v1.ContainerStatus{ContainerID: later, RestartCount: 1, State: waiting}, false},
		{"the same run", first, &v1.ContainerStatus{ContainerID: "containerd://first", RestartCount: 1, State: over}, false},
		{"an earlier run exited", &cri.ContainerStatus{ID: "third", State: cri.ContainerExited, RestartCount: 2}, publishedExit, false},
		{"it runs", &cri.ContainerStatus{ID: "first", State: cri.ContainerRunning}, publishedExit, false},
		{"nothing was published", first, nil, false},
		{"no record", nil, publishedExit, false},
	} {
		if got := IsHistory(tt.record, tt.published); got != tt.want {
			t.Errorf("%s: %t", tt.desc, got)
		}
	}
}
