// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/images"
)

// TestContainerWithAnUnknownStopSignalIsKilled exists because containerd fails to stop such a container gracefully.
func TestContainerWithAnUnknownStopSignalIsKilled(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	const deaf = "example.test/deaf:1"
	archive := filepath.Join(t.TempDir(), "deaf.tar")
	must(t, images.WriteFile(archive, images.Image{
		Names: []string{deaf}, Layers: []images.Layer{{{Path: "/pause", Source: filepath.Join(k.env.cluster.Bin(), "pause")}}},
		Settings: images.Settings{Entrypoint: []string{"/pause"}, StopSignal: "SIGNOBODYKNOWS"},
	}))
	must(t, k.host.ImportImages(t.Context(), archive))
	deafPod := func(name string) *v1.Pod {
		return k.awaitPodReady(k.create(k.pod(name, "", grace(5), func(p *v1.Pod) {
			c := &p.Spec.Containers[0]
			c.Image, c.ImagePullPolicy, c.Command, c.Args = deaf, v1.PullNever, nil, nil
		})))
	}
	deleted, forced := deafPod("deleted"), deafPod("forced")
	k.forceRemove(forced)
	k.requireStopped(k.watchDeletion(deleted, usual))
	eventually(t, 30*time.Second, "the end of the pod that was deleted by force", func() error {
		if running := k.running(t, forced.UID); len(running) > 0 {
			return fmt.Errorf("%v run", running)
		}
		return nil
	})
}
