// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/tombolo-dev/tombolo/internal/cri"
	hostinstall "github.com/tombolo-dev/tombolo/internal/hostd/install"
)

const (
	podmanFile    = "etc/cni/net.d/87-podman-bridge.conflist"
	podmanNetwork = `{"name": "podman", "plugins": [{"type": "bridge", "bridge": "cni-podman0"}]}`
)

// withCRI gives the machine a running containerd that serves CRI, with the usual CNI directories.
func (m *bareMachine) withCRI() {
	m.withDocker()
	m.effects.system = hostinstall.Runtime{CNI: cri.CNIConfig{ConfDir: "/etc/cni/net.d", BinDirs: []string{"/usr/libexec/cni"}}}
}

func (m *bareMachine) wantOwnInstance(want bool) {
	m.Helper()
	wantContains(m.T, m.calls(), want, "enable --now tombolo-containerd.service")
}

func TestFirstInstallationAvoidsAnotherToolsNetwork(t *testing.T) {
	m := newBareMachine(t)
	m.withCRI()
	m.write(podmanFile, podmanNetwork)
	m.want(exitSuccess, "because it uses /"+podmanFile, m.command("install", m.invitation)...)
	m.wantOwnInstance(true)
	wantContains(t, readText(t, m.path(podmanFile)), true, podmanNetwork)
}

func TestExistingInstallationKeepsItsNetwork(t *testing.T) {
	m := newBareMachine(t)
	m.withCRI()
	m.install()
	m.write(podmanFile, podmanNetwork)
	m.install()
	m.wantOwnInstance(false)
}

func TestFirstInstallationNamesTheOwnersNetworkAndBothRemedies(t *testing.T) {
	const file = "etc/cni/net.d/10-pods.conf"
	m := newBareMachine(t)
	m.withCRI()
	m.write(file, `{"name": "pods", "type": "bridge"}`)
	out := m.want(exitSuccess, "pods will use the CNI configuration /"+file, m.command("install", m.invitation)...)
	wantContains(t, out, true, "move that file away", "cluster.network=on")
	m.wantOwnInstance(false)
}

func TestChosenContainerdKeepsAnotherToolsNetwork(t *testing.T) {
	m := newBareMachine(t)
	m.withCRI()
	m.write(podmanFile, podmanNetwork)
	m.want(exitSuccess, "move that file away", m.command("install", m.invitation, "--containerd", m.path("c.sock"))...)
	m.wantOwnInstance(false)
}

func TestFirstInstallationAvoidsUnwritableCNIDirectories(t *testing.T) {
	for _, obstacle := range []string{"usr/libexec", "etc/cni"} {
		m := newBareMachine(t)
		m.withCRI()
		m.write(obstacle, "") // permissions would not stop root
		m.want(exitFailure, "are read-only", m.command("install", m.invitation, "--containerd", m.path("c.sock"))...)
		m.want(exitSuccess, "its CNI directories are read-only", m.command("install", m.invitation)...)
		m.wantOwnInstance(true)
	}
}
