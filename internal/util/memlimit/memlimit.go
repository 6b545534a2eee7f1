// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package memlimit

import (
	"io/fs"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
)

const (
	// percent is the runtime's share of the cgroup's limit. The rest is for socket buffers and the binary, which the runtime does not count.
	percent = 75
	// unlimited is below the value that cgroup v1 reports for no limit, which depends on the page size.
	unlimited = 1 << 62
)

// Default returns the argument for debug.SetMemoryLimit. It is negative, and so changes nothing, if GOMEMLIMIT is set or if the process
// has no readable limit. root is the root of the file system.
func Default(root fs.FS, getenv func(string) string) int64 {
	if getenv("GOMEMLIMIT") != "" {
		return -1
	}
	limit := int64(math.MaxInt64)
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // without the file, there is no limit
	for line := range strings.Lines(string(groups)) {
		switch fields := strings.SplitN(strings.TrimSpace(line), ":", 3); {
		case len(fields) != 3:
		case fields[1] == "":
			limit = min(limit, lowest(root, "sys/fs/cgroup", fields[2], "memory.max"))
		case slices.Contains(strings.Split(fields[1], ","), "memory"):
			limit = min(limit, lowest(root, "sys/fs/cgroup/memory", fields[2], "memory.limit_in_bytes"))
		}
	}
	if limit >= unlimited {
		return -1
	}
	return limit / 100 * percent
}

// lowest returns the lowest limit of a cgroup and its ancestors. In a container, the mount's root is the container's own cgroup.
func lowest(root fs.FS, mount, group, file string) int64 {
	limit := int64(math.MaxInt64)
	for group = path.Clean("/" + group); ; group = path.Dir(group) {
		text, _ := fs.ReadFile(root, path.Join(mount, group, file)) // a missing file is no limit, and neither is "max"
		if n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && n > 0 {
			limit = min(limit, n)
		}
		if group == "/" {
			return limit
		}
	}
}
