// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testpool

import (
	"os"
	"slices"
	"testing"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// An SSHMachine runs containerd and an SSH server, as the README's machine does. Its fixture is that of the Node that it will become.
type SSHMachine struct {
	*framework.Fixture
	ssh *testbed.SSHServer
}

// StartSSHMachine starts a machine that is to become the named Node.
func StartSSHMachine(t *testing.T, env *framework.Environment, node string) SSHMachine {
	t.Helper()
	host, err := env.Cluster.AddHost(t.Context(), "machine-"+node, testbed.HostOptions{Bare: true})
	framework.Must(t, err)
	framework.Must(t, host.PrepareForInstaller(t.Context()))
	ssh, err := host.StartSSH(t.Context())
	framework.Must(t, err)
	return SSHMachine{Fixture: framework.NewFixture(t, env.AttachNode(t, node, host)), ssh: ssh}
}

// Login returns the arguments with which kubectl tombolo add reaches the machine.
func (m SSHMachine) Login() []string {
	destination := testbed.SSHUser + "@" + m.Host.Address().String()
	return []string{destination, "-F", os.DevNull, "-i", m.ssh.KeyFile, "-o", "UserKnownHostsFile=" + m.ssh.KnownHosts}
}

// Add runs kubectl tombolo add for the machine, and returns all of its output.
func (m SSHMachine) Add(flags ...string) (string, error) {
	return m.Plugin(slices.Concat([]string{"add"}, m.Login(), flags)...)
}
