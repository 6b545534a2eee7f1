// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// AwaitPodLogs waits until kubectl logs shows exactly this text, because the runtime writes the log shortly after the process's output.
func (f *Fixture) AwaitPodLogs(want string, args ...string) {
	f.Helper()
	poll.Eventually(f.T, Timeout, "kubectl logs "+strings.Join(args, " "), func() error {
		if got := f.Kubectl(append([]string{"logs"}, args...)...); got != want {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

// AwaitNodeLog waits for a text in the log of tombolo node.
func (n *Node) AwaitNodeLog(t *testing.T, text string) {
	t.Helper()
	poll.Eventually(t, Timeout, "the words "+text+" in the log of tombolo node", func() error {
		data, err := os.ReadFile(n.NodeProcess.LogFile())
		if err == nil && !strings.Contains(string(data), text) {
			return poll.ErrNotYet
		}
		return err
	})
}

// RegistryRejection is in the event of a pull with wrong credentials.
const RegistryRejection = "401 Unauthorized: UNAUTHORIZED: authentication required"

// AwaitLogTimes waits until so many lines of a process's log have a text.
func AwaitLogTimes(t *testing.T, p *testbed.Process, text string, n int) {
	t.Helper()
	poll.Eventually(t, Timeout, fmt.Sprintf("%d lines with %q in %s", n, text, p.LogFile()), func() error {
		log, err := os.ReadFile(p.LogFile())
		if got := strings.Count(string(log), text); err == nil && got < n {
			err = fmt.Errorf("there are %d", got)
		}
		return err
	})
}

// AwaitLogOfNode waits for the log of a PinnedPod, which the API server can fetch once the approver has approved the serving CSR.
func AwaitLogOfNode(f *Fixture, pod *v1.Pod, node string) {
	f.Helper()
	poll.Eventually(f.T, Timeout, "the log of "+pod.Name, func() error {
		if out, err := f.TryKubectl(nil, "logs", pod.Name); out != node+"\n" {
			return fmt.Errorf("the log is %q (%w)", out, err)
		}
		return nil
	})
}

// AwaitLog waits for a line in a process's log.
func AwaitLog(t *testing.T, p *testbed.Process, text string) {
	t.Helper()
	poll.Eventually(t, Timeout, fmt.Sprintf("a line with %q in %s", text, p.LogFile()), func() error {
		log, err := os.ReadFile(p.LogFile())
		if err == nil && !strings.Contains(string(log), text) {
			err = poll.ErrNotYet
		}
		return err
	})
}

// ContainerdLog returns the log of the host's containerd.
func ContainerdLog(f *Fixture) []byte {
	f.Helper()
	log, err := os.ReadFile(filepath.Join(f.Env.Cluster.LogDir(), f.NodeName+"-containerd.log"))
	Must(f.T, err)
	return log
}

// HostLog returns the log of tombolo host.
func (n *Node) HostLog(t *testing.T) string {
	t.Helper()
	process := n.HostProcess
	if process == nil { // the node has the host's lines in its own log
		process = n.NodeProcess
	}
	data, err := os.ReadFile(process.LogFile())
	Must(t, err)
	return string(data)
}
