// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"syscall"
	"testing"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// linkVariable names the kind of link by which the nodes that tests share reach their hosts: tls, which is the default, ssh,
// reverse or unix. A pod must not notice which it is, so the whole suite has to pass with each of them.
const linkVariable = "TOMBOLO_E2E_LINK"

// reachBy selects how a site's node reaches its host.
func (s *site) reachBy(kind string) error {
	switch kind {
	case "", "tls":
	case "ssh":
		s.sshUser = testbed.SSHUser
	case "reverse":
		s.reverse = true
	case "unix":
		s.inProcess = true
	default:
		return fmt.Errorf("%s is %q: it may be tls, ssh, reverse or unix", linkVariable, kind)
	}
	return nil
}

// target is how the node names its link.
func (s *site) target() string {
	switch {
	case s.sshUser != "":
		return "ssh://" + s.sshUser + "@" + s.host.Address().String()
	case s.reverse:
		return "reverse://" + s.name
	case s.inProcess:
		return "unix://" + s.host.ContainerdSocket()
	}
	return "tls://" + s.linkAddress()
}

// requireTLS skips a test that is about the host's own port on a site that has none.
func (s *site) requireTLS(t *testing.T) {
	t.Helper()
	if s.inProcess || s.sshUser != "" || s.reverse {
		t.Skipf("about tls links, and %s is set to another kind", linkVariable)
	}
}

// requireHostProcess skips a test that is about two processes where there is one.
func (k *tester) requireHostProcess() {
	k.Helper()
	if k.inProcess {
		k.Skipf("about a link between two processes, and %s is set to unix, where there is one", linkVariable)
	}
}

// ownAddress is the host's address as the host itself sees it.
func (s *site) ownAddress() string {
	if s.reverse {
		return testbed.InsideAddress
	}
	return s.host.Address().String()
}

// hostHasMetrics reports whether the test can reach the metrics address of tombolo host.
func (s *site) hostHasMetrics() bool { return !s.inProcess && s.sshUser == "" && !s.reverse }

// killHost kills tombolo host with SIGKILL until reviveHost is called. Over SSH it also kills the server and the connection, because the
// node would otherwise restart the host process immediately.
func (s *site) killHost(t *testing.T) {
	t.Helper()
	if s.sshUser == "" {
		must(t, s.hostProc.Kill())
		return
	}
	pids := hostProcesses(t, s)
	if session := sshSession(t, s); session != 0 {
		pids = append(pids, session)
	}
	must(t, s.ssh.Kill())
	for _, pid := range pids {
		_ = syscall.Kill(pid, syscall.SIGKILL) // one process may exit together with another
	}
}

// stopHost stops tombolo host gracefully, on links where the node does not start it.
func (k *tester) stopHost() {
	k.Helper()
	if k.sshUser != "" {
		k.killHost(k.T)
		return
	}
	must(k.T, k.hostProc.Stop(k.Context())) // SIGTERM
}

// reviveHost lets the host be reached again after killHost or stopHost.
func (s *site) reviveHost(ctx context.Context) error {
	if s.sshUser != "" {
		return s.ssh.Start(ctx)
	}
	return s.startHost()
}
