// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"os"
	"syscall"
	"testing"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// linkVariable names the kind of link by which the nodes that tests share reach their hosts: tls, which is the default, ssh,
// reverse or unix. A pod must not notice which it is, so the whole suite has to pass with each of them.
const linkVariable = "TOMBOLO_E2E_LINK"

// UseLink selects how the node reaches its host.
func (n *Node) UseLink(kind string) error {
	switch kind {
	case "", "tls":
	case "ssh":
		n.SSHUser = testbed.SSHUser
	case "reverse":
		n.Reverse = true
	case "unix":
		n.InProcess = true
	default:
		return fmt.Errorf("%s is %q: it may be tls, ssh, reverse or unix", linkVariable, kind)
	}
	return nil
}

// RequireTLS skips a test that is about the host's own port on a node that has none.
func (n *Node) RequireTLS(t *testing.T) {
	t.Helper()
	if n.InProcess || n.SSHUser != "" || n.Reverse {
		t.Skipf("about tls links, and %s is set to another kind", linkVariable)
	}
}

// RequireHostProcess skips a test that is about two processes where there is one.
func (f *Fixture) RequireHostProcess() {
	f.Helper()
	if f.InProcess {
		f.Skipf("about a link between two processes, and %s is set to unix, where there is one", linkVariable)
	}
}

// OwnAddress is the host's address as the host itself sees it.
func (n *Node) OwnAddress() string {
	if n.Reverse {
		return testbed.InsideAddress
	}
	return n.Host.Address().String()
}

// HostHasMetrics reports whether the test can reach the metrics address of tombolo host.
func (n *Node) HostHasMetrics() bool { return !n.InProcess && n.SSHUser == "" && !n.Reverse }

// KillHostProcess kills tombolo host with SIGKILL until RestartHostProcess is called. Over SSH it also kills the server and the
// connection, because the node would otherwise restart the host process immediately.
func (n *Node) KillHostProcess(t *testing.T) {
	t.Helper()
	if n.SSHUser == "" {
		Must(t, n.HostProcess.Kill())
		return
	}
	pids := HostProcesses(t, n)
	if session := SSHSession(t, n); session != 0 {
		pids = append(pids, session)
	}
	Must(t, n.SSH.Kill())
	for _, pid := range pids {
		_ = syscall.Kill(pid, syscall.SIGKILL) // one process may exit together with another
	}
}

// StopHostProcess stops tombolo host gracefully, on links where the node does not start it.
func (f *Fixture) StopHostProcess() {
	f.Helper()
	if f.SSHUser != "" {
		f.KillHostProcess(f.T)
		return
	}
	Must(f.T, f.HostProcess.Stop(f.Context())) // SIGTERM
}

// RestartHostProcess lets the host be reached again after KillHostProcess or StopHostProcess.
func (n *Node) RestartHostProcess(ctx context.Context) error {
	if n.SSHUser != "" {
		return n.SSH.Start(ctx)
	}
	return n.StartHostProcess()
}

// StartOnSelectedLink starts a node for one test, over the link that linkVariable selects.
func StartOnSelectedLink(t *testing.T) *Node {
	t.Helper()
	node := SharedEnvironment(t).NewNode(t)
	Must(t, node.UseLink(os.Getenv(linkVariable)))
	node.Start(t)
	return node
}
