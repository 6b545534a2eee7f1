// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
)

func TestIdentifiersAreBounded(t *testing.T) {
	long := strings.Repeat("x", 2*maxIdentifier)
	exit := &v1.ContainerStateTerminated{Reason: long, ContainerID: long}
	status := v1.PodStatus{ContainerStatuses: []v1.ContainerStatus{{ContainerID: long, Image: long, ImageID: long, State: v1.ContainerState{Terminated: exit}}}}
	normalize(&v1.Pod{}, &status)
	c := status.ContainerStatuses[0]
	for i, text := range []string{c.ContainerID, c.Image, c.ImageID, exit.Reason, exit.ContainerID} {
		if len(text) != maxIdentifier {
			t.Errorf("field %d has %d bytes, want %d", i, len(text), maxIdentifier)
		}
	}
}
