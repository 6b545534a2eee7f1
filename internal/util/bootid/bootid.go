// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package bootid

import (
	"os"
	"strings"
)

// Read returns the ID of the current boot, or "" if the kernel reports none.
func Read() string {
	id, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	return strings.TrimSpace(string(id))
}
