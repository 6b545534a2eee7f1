// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package durability

import (
	"maps"
	"slices"
	"strings"
	"testing"

	leasesapi "github.com/containerd/containerd/api/services/leases/v1"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredLeasesKeepEveryLabel(t *testing.T) {
	stored.Each(t, "images", "0.7", func(f *stored.Fixture) {
		downloads := []bool{}
		for _, id := range slices.Sorted(maps.Keys(f.Leases)) {
			labels := f.Leases[id]
			record, ok := parseRecord(labels)
			if !ok || !strings.HasSuffix(record.image, "/app:2") || record.present.Len() == 0 {
				f.Errorf("lease %s has the record %+v (readable: %t)", id, record, ok)
			}
			rewritten := record.labels()
			downloads = append(downloads, isDownload(&leasesapi.Lease{ID: id, Labels: labels}))
			if strings.HasPrefix(id, downloadPrefix) {
				maps.Copy(rewritten, download{image: record.image}.labels(record.rootDir))
			}
			maps.DeleteFunc(rewritten, func(_, value string) bool { return value == "" }) // as containerd does
			f.Equal("the labels of "+id, rewritten, labels)
		}
		want := []bool{false}
		if f.Since("0.10") {
			want = []bool{true, false}
		}
		f.Equal("which leases are downloads", downloads, want)
	})
}

func TestStoredSubstituteNamesThePreviousImage(t *testing.T) {
	stored.Each(t, "images", "0.7", func(f *stored.Fixture) {
		labels := slices.Collect(maps.Values(f.Images))[0]
		if !strings.HasPrefix(labels[labelSubstitute], "registry.k8s.io/pause:") {
			f.Errorf("the sandbox image has the labels %v", labels)
		}
	})
}
