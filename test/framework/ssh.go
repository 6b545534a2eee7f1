// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/poll"
)

// HostProcesses are the processes on the host that have the node's root directory on their command line.
func HostProcesses(t *testing.T, node *Node) []int {
	t.Helper()
	dirs, err := filepath.Glob("/proc/[0-9]*")
	Must(t, err)
	var pids []int
	for _, dir := range dirs {
		line, err := os.ReadFile(filepath.Join(dir, "cmdline"))
		if err == nil && strings.Contains(string(line), "--root="+node.RootDir()+"\x00") && strings.Contains(string(line), "--stdio") {
			pid, err := strconv.Atoi(filepath.Base(dir))
			Must(t, err)
			pids = append(pids, pid)
		}
	}
	return pids
}

// AwaitNoHostProcess waits until all of HostProcesses have exited.
func AwaitNoHostProcess(t *testing.T, node *Node, within time.Duration) {
	t.Helper()
	poll.Eventually(t, within, "the end of what ran on the host", func() error {
		if pids := HostProcesses(t, node); len(pids) > 0 {
			return fmt.Errorf("there are still %v", pids)
		}
		return nil
	})
}

// SSHSession is the process of sshd that carries the node's connection, 0 if there is none.
func SSHSession(t *testing.T, node *Node) int {
	t.Helper()
	for _, pid := range HostProcesses(t, node) {
		for pid > 1 {
			stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
			if err != nil {
				break
			}
			_, after, _ := strings.Cut(string(stat), ") ")
			if strings.Contains(string(stat), "(sshd") {
				return pid
			}
			if pid, err = strconv.Atoi(strings.Fields(after)[1]); err != nil {
				break
			}
		}
	}
	return 0
}
