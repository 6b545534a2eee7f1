// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"strings"
	"testing"
)

const productUUID = "sys/class/dmi/id/product_uuid"

func TestCloneLeavesAndUninstallsOnlyLocally(t *testing.T) {
	for _, command := range []string{"leave", "uninstall"} {
		m := newBareMachine(t)
		m.withDocker()
		m.write(productUUID, "1111\n")
		m.install()
		m.write(productUUID, "2222\n")
		m.want(exitSuccess, "Another machine joined", m.command("join", m.invitation)...)
		m.want(exitSuccess, "cleaned up only locally", m.command(command)...)
		wantContains(t, strings.Join(m.files(), " "), false, "host.pem", "machine.json")
		m.want(exitFailure, "the pool is full", m.command("join", m.invitation)...)
	}
}

func TestHostWithoutARecordedMachineFreesItsSlot(t *testing.T) {
	m := newBareMachine(t)
	m.write(productUUID, "1111\n")
	m.want(exitSuccess, "Joined as", m.command("join", m.invitation)...)
	m.write(productUUID, "2222\n")
	noError(t, os.Remove(m.path("var/lib/tombolo/link/machine.json")))
	m.want(exitSuccess, "Left the pool.", m.command("leave")...)
	m.awaitClaimed(0)
}
