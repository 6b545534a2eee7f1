// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestOnlyTheKernelsDefaultsAreRaised(t *testing.T) {
	const overcommit = "vm.overcommit_memory"
	for name, c := range map[string]struct {
		current map[string]int
		cpus    int
		want    []Sysctl
	}{
		"no conntrack":   {map[string]int{overcommit: 0}, 2, []Sysctl{{overcommit, 0, 1}}},
		"owner's values": {map[string]int{overcommit: 2, conntrackMax: 5000, conntrackBuckets: 8192}, 2, nil},
		"large default":  {map[string]int{conntrackMax: 262144, conntrackBuckets: 262144}, 4, nil},
		"many CPUs":      {map[string]int{conntrackMax: 262144, conntrackBuckets: 262144}, 96, []Sysctl{{conntrackMax, 262144, 1 << 20}}},
		"small machine with Linux 5.4": {
			map[string]int{conntrackMax: 32768, conntrackBuckets: 8192}, 4, []Sysctl{{conntrackMax, 32768, 131072}, {conntrackBuckets, 8192, 32768}},
		},
	} {
		got := planSysctls(func(name string) (int, bool) {
			value, ok := c.current[name]
			return value, ok
		}, c.cpus)
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
