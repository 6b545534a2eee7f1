// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reset

import (
	"errors"
	"testing"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/pluginapi"
	"github.com/tombolo-dev/tombolo/test/fakecri"
)

func TestRemoveNodeStopsOnlyThePodsOfItsRoot(t *testing.T) {
	f := newFixture(t)
	f.runtime.Seed(fakecri.Pod{UID: "other-uid", Name: "other", Containers: []string{"app"}})
	for range 2 {
		f.must(RemoveNode(t.Context(), f.Options))
	}
	if len(f.runtime.Sandboxes("web-uid")) != 0 || exists(f.path("root/pods/web-uid")) || exists(f.path("log/pods/default_web_web-uid")) || !f.networkRemoved {
		t.Errorf("the pod or its network remains: %q", f.files())
	}
	if stops := f.runtime.Calls("StopContainer"); len(stops) != 1 {
		t.Errorf("StopContainer calls: %v, want one for the pod's container", stops)
	}
	if len(f.runtime.Running("other-uid")) != 1 || !exists(f.path("root/link/host.pem")) || !exists(f.path("cache/"+checksum)) || f.cgroups.parents {
		t.Errorf("more than the node was removed: %q", f.files())
	}
}

func TestRemoveNodeWaitsForTheHostProcessAndTheRuntime(t *testing.T) {
	f := newFixture(t)
	machine := f.open()
	if err := RemoveNode(t.Context(), f.Options); !errdefs.IsFailedPrecondition(err) {
		t.Errorf("with a host process: %v", err)
	}
	f.must(machine.Close(t.Context()))
	f.runtime.Cut()
	if err := RemoveNode(t.Context(), f.Options); !errdefs.IsUnavailable(err) {
		t.Errorf("without the runtime: %v", err)
	}
	if len(f.runtime.Running("web-uid")) != 1 || !exists(f.path("root/pods/web-uid")) || f.networkRemoved {
		t.Errorf("the host was changed: %q", f.files())
	}
}

func TestResetAcceptsAHostThatLeftItsPoolWithoutEverRunning(t *testing.T) {
	f := newFixture(t)
	f.RootDir = f.path("left")
	f.write("left/link/lock")
	f.Force = true
	f.reset()
	if exists(f.RootDir) {
		t.Errorf("the root directory remains: %q", f.files())
	}
}

func TestPublishedCSIVolumeSurvivesLeavingAPoolAndAReset(t *testing.T) {
	f := newFixture(t)
	const data = "root/pods/web-uid/volumes/kubernetes.io~csi/pv/mount/data"
	f.write(data, "root/plugin-records/volumes/record.json")
	f.must(RemoveNode(t.Context(), f.Options))
	if len(f.runtime.Sandboxes("web-uid")) != 0 || !f.networkRemoved {
		t.Error("the volume keeps the host from leaving")
	}
	f.Force = true
	if _, err := Run(t.Context(), f.Options); !errors.Is(err, pluginapi.ErrPublished) {
		t.Errorf("reset: %v", err)
	}
	if !exists(f.path(data)) || !exists(f.path("root/plugin-records/volumes/record.json")) {
		t.Errorf("the data or its record is gone: %q", f.files())
	}
}
