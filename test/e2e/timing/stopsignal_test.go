// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// TestContainerWithAnUnknownStopSignalIsKilled exists because containerd fails to stop such a container gracefully.
func TestContainerWithAnUnknownStopSignalIsKilled(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	const deaf = "example.test/deaf:1"
	archive := filepath.Join(t.TempDir(), "deaf.tar")
	framework.Must(t, images.WriteFile(archive, images.Image{
		Names: []string{deaf}, Layers: []images.Layer{{{Path: "/pause", Source: filepath.Join(f.Env.Cluster.Bin(), "pause")}}},
		Settings: images.Settings{Entrypoint: []string{"/pause"}, StopSignal: "SIGNOBODYKNOWS"},
	}))
	framework.Must(t, f.Host.ImportImages(t.Context(), archive))
	deafPod := func(name string) *v1.Pod {
		return f.AwaitPodReady(f.CreatePod(f.NewPod(name, "", framework.WithGracePeriod(5), func(p *v1.Pod) {
			c := &p.Spec.Containers[0]
			c.Image, c.ImagePullPolicy, c.Command, c.Args = deaf, v1.PullNever, nil, nil
		})))
	}
	deleted, forced := deafPod("deleted"), deafPod("forced")
	framework.AwaitRunning(f, forced, 1)
	f.ForceDeletePod(forced)
	f.RequireStopped(f.WatchDeletion(deleted, framework.Timeout))
	poll.Eventually(t, 30*time.Second, "the end of the pod that was deleted by force", func() error {
		if running := f.RunningContainers(t, forced.UID); len(running) > 0 {
			return fmt.Errorf("%v run", running)
		}
		return nil
	})
}
