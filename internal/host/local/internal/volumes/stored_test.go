// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredLocalVolumeKeepsEveryField(t *testing.T) {
	stored.Each(t, "pods", "0.2", func(f *stored.Fixture) {
		file := localRecordPath(stored.Object[v1.Pod](f, "app").UID, "disk")
		record, err := (&Manager{Dirs: &poddir.Manager{Root: f.OpenRoot("root")}}).readLocal(file)
		f.Must(err)
		f.Whole(f.Read("root/"+file), record)
	})
}

// TestStoredVolumesAreAtTheirPaths also covers the mounts, of which the mount table is the only record.
func TestStoredVolumesAreAtTheirPaths(t *testing.T) {
	stored.Each(t, "pods", "0.1", func(f *stored.Fixture) {
		uid := stored.Object[v1.Pod](f, "app").UID
		course, err := f.OpenRoot("root").ReadFile(filepath.Join(poddir.VolumePath(uid, host.ConfigMapVolume, "chart"), "course"))
		f.Must(err)
		f.Equal("the ConfigMap's file", string(course), "north")

		mounts := map[string]host.VolumeKind{"hold": host.EmptyDirVolume, "credentials": host.SecretVolume, "token": host.ProjectedVolume}
		if f.Since("0.2") {
			mounts["disk"] = host.LocalVolumeMount
		}
		if f.Since("0.6") {
			mounts["share"] = host.NFSMount
		}
		for name, kind := range mounts {
			if point := poddir.VolumePath(uid, kind, name); !strings.Contains(string(f.Read("mounts")), "/"+point+"\n") {
				f.Errorf("nothing is mounted at %s", point)
			}
		}
	})
}
