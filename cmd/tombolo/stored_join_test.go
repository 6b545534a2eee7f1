// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/deploy/systemd"
	"github.com/tombolo-dev/tombolo/test/stored"
)

// TestStoredPendingJoinInstallsTheHost runs a release's script with the token and the directories of this test.
func TestStoredPendingJoinInstallsTheHost(t *testing.T) {
	stored.Each(t, "site", "0.11", func(f *stored.Fixture) {
		m := newBareMachine(f.T)
		m.prepare()
		before, after, found := strings.Cut(string(f.Read(pendingJoin)), string(f.Read("tokens/pool")))
		if !found {
			f.Fatal("the script lacks the token")
		}
		directories := m.command()[1:]
		m.write(pendingJoin, before+m.invitation+strings.TrimSpace(after)+" "+strings.Join(directories, " ")+"\n")

		out, wait := m.boot(f.Context())
		m.wantEnd(out, wait, exitSuccess, "Joined as node burst-0.")
		wantContains(f.T, readText(f.T, m.path("etc/tombolo/joined.env")), true, offlineForAMonth, `TOMBOLO_BLOCK_METADATA="true"`)
	})
}

// TestStoredDropInCanStillLeave matters because the drop-in of an autoscaler's machine outlives the upgrades of its host.
func TestStoredDropInCanStillLeave(t *testing.T) {
	stored.Each(t, "pool", "0.11", func(f *stored.Fixture) {
		command := regexp.MustCompile(`tombolo (host leave .*)\$\{(\w+)\}`).FindStringSubmatch(string(f.Read("machines/*/*")))
		if command == nil {
			f.Fatal("the user data has no command that leaves")
		}
		if code, _, errs := execute(append(strings.Fields(command[1]), "20s", "--help")...); code != exitSuccess {
			f.Errorf("tombolo %s: exit %d, %s", command[1], code, errs)
		}
		wantContains(f.T, systemd.PoolUnit, true, "Environment="+command[2]+"=")
	})
}
