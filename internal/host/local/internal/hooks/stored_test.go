// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hooks

import (
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredHookDoesNotRunAgain(t *testing.T) {
	stored.Each(t, "pods", "0.1", func(f *stored.Fixture) {
		pod := stored.Object[v1.Pod](f, "hooked")
		id := strings.TrimPrefix(pod.Status.ContainerStatuses[0].ContainerID, "containerd://")
		key := hookKey{uid: pod.UID, containerID: id, kind: host.HookPreStop}
		record, err := (&Runner{Root: f.OpenRoot("root")}).readRecord(key)
		f.Must(err)
		f.Whole(f.Read("root/"+key.path()), record)
		f.Equal("the result", record.result(), &host.HookResult{Duration: record.Duration})
	})
}
