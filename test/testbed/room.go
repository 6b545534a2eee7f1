// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"fmt"
	"syscall"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// requireDiskSpace rejects a disk so full that its nodes would be under DiskPressure, which would leave pods pending for no visible reason.
func requireDiskSpace(dir string) error {
	var disk syscall.Statfs_t
	if err := syscall.Statfs(dir, &disk); err != nil {
		return fmt.Errorf("measuring the disk of %s: %w", dir, err)
	}
	return checkDiskSpace(dir, disk.Blocks, disk.Bavail)
}

func checkDiskSpace(dir string, blocks, available uint64) error {
	if float64(available) >= host.EvictImageFS*float64(blocks) {
		return nil
	}
	return fmt.Errorf("%d%% of the disk of %s is free, and below %.0f%% nodes on it accept no pods: free some space, or set TMPDIR to a directory on another disk",
		100*available/blocks, dir, 100*host.EvictImageFS)
}
