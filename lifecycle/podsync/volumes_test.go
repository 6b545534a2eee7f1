// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"errors"
	"testing"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/volume"
	"github.com/tombolo-dev/tombolo/test/fakecri"
)

func TestUnreadyVolumesKeepRunningContainers(t *testing.T) {
	scenario(t, func(t *testing.T, rt *fakecri.Runtime) {
		b := newBench(rt, v1.RestartPolicyAlways, "web")
		b.mustSync(t)
		b.pod.Spec.Containers[0].Image = "registry.test/web:2"
		b.volumes.prepare = errors.New("no such device")
		b.events.take()
		if r := b.sync(t); r.Err == nil {
			t.Error("no error")
		}
		b.wantRecords(t, "web/0 running")
		b.wantEvents(t, "FailedMount: Unable to attach or mount volumes: no such device")
		b.volumes.prepare = errdefs.ErrUnavailable
		b.sync(t)
		b.wantEvents(t)
	})
}

func TestEachFailedVolumeIsReported(t *testing.T) {
	scenario(t, func(t *testing.T, rt *fakecri.Runtime) {
		b := newBench(rt, v1.RestartPolicyAlways, "web")
		missing := &volume.SetUpError{Volume: "v", Err: errors.New(`secret "x" not found`)}
		b.volumes.prepare = &volume.UnmountedError{Causes: []*volume.SetUpError{missing}}
		b.sync(t)
		b.wantEvents(t, `FailedMount: MountVolume.SetUp failed for volume "v" : secret "x" not found`)
	})
}

func TestVolumesAreRecreatedOnlyForNewSandbox(t *testing.T) {
	scenario(t, func(t *testing.T, rt *fakecri.Runtime) {
		b := newBench(rt, v1.RestartPolicyAlways, "web")
		b.mustSync(t)
		if !b.volumes.recreated || b.volumes.refreshed != 0 {
			t.Errorf("first start: recreated %v, refreshed %d times", b.volumes.recreated, b.volumes.refreshed)
		}
		b.events.take()
		b.volumes.refresh = &volume.UnmountedError{Causes: []*volume.SetUpError{{Volume: "v", Err: errors.New("gone")}}}
		b.exit(t, "web", 1)
		if r := b.sync(t); r.Err == nil {
			t.Error("a refresh that failed is not repeated")
		}
		if b.volumes.recreated || b.volumes.refreshed != 1 || b.volumes.prepared != 2 {
			t.Errorf("restart: recreated %v, refreshed %d times, prepared %d times", b.volumes.recreated, b.volumes.refreshed, b.volumes.prepared)
		}
		b.wantRecords(t, "web/0 exited", "web/1 running")
		b.volumes.refresh = nil
		b.mustSync(t)
		if b.volumes.refreshed != 2 || b.volumes.prepared != 2 {
			t.Errorf("nothing starts: refreshed %d times, prepared %d times", b.volumes.refreshed, b.volumes.prepared)
		}
	})
}

// The container gets the newest files although it waited for its image in an existing sandbox.
func TestFirstContainerGetsTheNewestFiles(t *testing.T) {
	scenario(t, func(t *testing.T, rt *fakecri.Runtime) {
		b := newBench(rt, v1.RestartPolicyAlways, "web")
		b.images.err = &imageError{"ErrImagePull", "no such image"}
		b.sync(t)
		if b.volumes.refreshed != 0 {
			t.Errorf("refreshed %d times on creation", b.volumes.refreshed)
		}
		b.images.err = nil
		b.mustSync(t)
		b.wantRecords(t, "web/0 running")
		if b.volumes.refreshed != 1 {
			t.Errorf("refreshed %d times before the container was created, want once", b.volumes.refreshed)
		}
	})
}

func TestVolumesAreNotPreparedWhenNothingStarts(t *testing.T) {
	scenario(t, func(t *testing.T, rt *fakecri.Runtime) {
		b := newBench(rt, v1.RestartPolicyAlways, "web")
		b.mustSync(t)
		b.facts = nil
		b.mustSync(t)
		if b.volumes.prepared != 1 {
			t.Errorf("volumes were prepared %d times, want once", b.volumes.prepared)
		}
	})
}
