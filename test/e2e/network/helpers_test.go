// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// Ports of netprobe serve, and of the Services in front of it.
const unlistedPort = 8081 // served, but listed by no Service

// tomboloProcesses returns the command lines of Tombolo's processes on the host.
func tomboloProcesses(f *framework.Fixture) []string {
	f.Helper()
	own, err := f.Host.Exec(f.Context(), "readlink", "/proc/self/ns/uts")
	framework.Must(f.T, err)
	dirs, err := filepath.Glob("/proc/[0-9]*")
	framework.Must(f.T, err)
	var found []string
	for _, dir := range dirs {
		// Both reads fail for a process that has exited.
		uts, _ := os.Readlink(filepath.Join(dir, "ns", "uts"))
		line, _ := os.ReadFile(filepath.Join(dir, "cmdline"))
		args := strings.Split(string(line), "\x00")
		if uts == strings.TrimSpace(own) && strings.HasPrefix(filepath.Base(args[0]), "tombolo") {
			found = append(found, strings.Join(args, " "))
		}
	}
	return found
}
