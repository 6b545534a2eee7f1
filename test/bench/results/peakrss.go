// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package results

import (
	"fmt"
	"os"
	"strings"
)

// PeakRSS returns the highest resident set size of a process since its start, in MiB.
func PeakRSS(pid int) (int, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	_, value, _ := strings.Cut(string(status), "VmHWM:")
	var kibibytes int
	if _, err := fmt.Sscan(value, &kibibytes); err != nil {
		return 0, fmt.Errorf("reading VmHWM of process %d: %w", pid, err)
	}
	return kibibytes >> 10, nil
}
