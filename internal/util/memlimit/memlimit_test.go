// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package memlimit

import (
	"testing"
	"testing/fstest"
)

func TestDefaultFollowsTheCgroup(t *testing.T) {
	const v1 = "5:cpu,cpuacct:/other\n4:memory:/kubepods/a\n0::/\n"
	for name, tc := range map[string]struct {
		groups, env string
		files       map[string]string
		want        int64
	}{
		"container on v2":  {groups: "0::/\n", files: map[string]string{"memory.max": "1000\n"}, want: 750},
		"container on v1":  {groups: v1, files: map[string]string{"memory/memory.limit_in_bytes": "1000\n"}, want: 750},
		"limited ancestor": {groups: "0::/a/b\n", files: map[string]string{"a/memory.max": "1000\n", "a/b/memory.max": "2000\n"}, want: 750},
		"no limit on v2":   {groups: "0::/\n", files: map[string]string{"memory.max": "max\n"}, want: -1},
		"no limit on v1":   {groups: v1, files: map[string]string{"memory/kubepods/a/memory.limit_in_bytes": "9223372036854771712\n"}, want: -1},
		"no cgroups":       {want: -1},
		"GOMEMLIMIT":       {groups: "0::/\n", env: "off", files: map[string]string{"memory.max": "1000\n"}, want: -1},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(tc.groups)}}
		for file, text := range tc.files {
			root["sys/fs/cgroup/"+file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := Default(root, func(key string) string { return map[string]string{"GOMEMLIMIT": tc.env}[key] }); got != tc.want {
			t.Errorf("%s: got %d, want %d", name, got, tc.want)
		}
	}
}
