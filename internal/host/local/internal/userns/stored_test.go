// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package userns

import (
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredIDRangeIsKept(t *testing.T) {
	stored.Each(t, "pods", "0.1", func(f *stored.Fixture) {
		allocator := &Allocator{Dirs: &poddir.Manager{Root: f.OpenRoot("root")}}
		ids, err := allocator.readIDRange(stored.Object[v1.Pod](f, "hooked").UID)
		f.Must(err)
		mapping := []idMapping{{HostID: ids.First, Length: ids.Length}}
		f.Whole(f.Read("root/pods/*/userns"), idMappings{UIDs: mapping, GIDs: mapping})
	})
}
