// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podcgroup

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/opencontainers/cgroups"
	"github.com/opencontainers/cgroups/manager"
	v1 "k8s.io/api/core/v1"
)

// TestCgroupPathsMatchTheLibrary runs against the test machine's own cgroups, v1 or v2.
func TestCgroupPathsMatchTheLibrary(t *testing.T) {
	open := opener("cgroupfs")
	for _, g := range []group{{root}, podGroup(v1.PodQOSBurstable, "u1"), podGroup(v1.PodQOSGuaranteed, "u2")} {
		config := g.config("cgroupfs", &cgroups.Resources{SkipDevices: true})
		want, err := manager.New(config)
		if err != nil {
			t.Skipf("this machine has no cgroups: %v", err)
		}
		got, err := open(config)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want.GetPaths(), got.GetPaths()); diff != "" {
			t.Errorf("%v (-want +got):\n%s", g, diff)
		}
		some, err := open(config, "cpu")
		if err != nil {
			t.Fatal(err)
		}
		if paths := some.GetPaths(); len(paths) != 1 && !cgroups.IsCgroup2UnifiedMode() || some.Path("cpu") != want.Path("cpu") {
			t.Errorf("%v: requested the cpu controller, got %v", g, paths)
		}
	}
}
