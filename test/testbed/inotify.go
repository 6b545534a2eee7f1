// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
)

const (
	// inotifyLimit is the sysctl that limits the inotify instances per user. Its default is 128.
	inotifyLimit = "/proc/sys/fs/inotify/max_user_instances"
	// manyInstances are enough for every test.
	manyInstances = 8192
)

// AllowManyContainers raises the inotify instance limit until done is called. On cgroup v2 each running container uses one instance, all
// hosts share the limit, and a containerd that starts when it is exhausted serves no CRI. The default is exhausted at about a hundred
// containers.
func AllowManyContainers() (done func() error, err error) {
	return raiseLimit(inotifyLimit, manyInstances)
}

// raiseLimit raises the number in a file if it is lower. done restores the previous value.
func raiseLimit(file string, limit int) (done func() error, err error) {
	before, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("raising a limit of the kernel: %w", err)
	}
	old, err := strconv.Atoi(string(bytes.TrimSpace(before)))
	if err != nil {
		return nil, fmt.Errorf("raising a limit of the kernel: %s: %w", file, err)
	}
	if old >= limit {
		return func() error { return nil }, nil
	}
	if err := os.WriteFile(file, []byte(strconv.Itoa(limit)), 0); err != nil {
		return nil, fmt.Errorf("raising a limit of the kernel: %w", err)
	}
	return func() error { return os.WriteFile(file, before, 0) }, nil
}
