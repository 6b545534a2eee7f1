// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poweroff

import (
	"testing"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredShutdownMarksItsContainers(t *testing.T) {
	stored.Each(t, "pods", "0.7", func(f *stored.Fixture) {
		h := &Handler{opts: Options{PodsDir: f.Unpack("shutdown/pods")}}
		uid := string(stored.Object[v1.Pod](f, "app").UID)
		for _, c := range f.Containers {
			status := &runtimeapi.ContainerStatus{Id: c.GetId(), Labels: c.GetLabels(), State: runtimeapi.ContainerState_CONTAINER_EXITED}
			h.correctExit(status)
			want := c.GetLabels()[cri.LabelPodUID] == uid && c.GetState() == runtimeapi.ContainerState_CONTAINER_RUNNING
			f.Equal("whether the shutdown has stopped "+c.GetMetadata().GetName(), status.GetExitCode() == unknownExitCode, want)
		}
	})
}
