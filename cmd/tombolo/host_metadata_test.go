// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
)

func TestOnlyTheUserDataOfSeveralMachinesBlocksTheMetadataService(t *testing.T) {
	c := newCommandPool(t, 1)
	for flags, want := range map[string]bool{
		"-o cloud-init":              true,
		"-o cloud-init --uses 2":     true,
		"-o cloud-init --labels a=b": true,
		"-o cloud-init --uses 1":     false,
		"-o shell":                   false,
	} {
		out := c.want(exitSuccess, "", append([]string{"token", "create", "--endpoint", c.address}, strings.Fields(flags)...)...)
		if strings.Contains(out, "export TOMBOLO_BLOCK_METADATA=true") != want {
			t.Errorf("%s:\n%s", flags, out)
		}
	}
}

func TestInstallerKeepsTheMetadataBlockUntilItsFlagLiftsIt(t *testing.T) {
	m := newBareMachine(t)
	m.withDocker()
	userData := map[string]string{"TOMBOLO_BLOCK_METADATA": "true"}
	install := func(env map[string]string, want string, flags ...string) {
		t.Helper()
		m.env = env
		m.install(flags...)
		wantContains(t, readText(t, m.path("etc/tombolo/joined.env")), true, `TOMBOLO_BLOCK_METADATA="`+want+`"`)
	}
	install(userData, "true")
	install(nil, "true")
	install(userData, "false", "--block-metadata=false")
}

func TestMetadataBlockCoversBothIPFamilies(t *testing.T) {
	if blocked := new(metadataOptions).blocked(); blocked != nil {
		t.Errorf("without the flag, the host blocks %v", blocked)
	}
	blocked := (&metadataOptions{block: true}).blocked()
	for _, address := range []string{"169.254.169.254", "fd00:ec2::254"} {
		if !slices.Contains(blocked, netip.MustParseAddr(address)) {
			t.Errorf("%s is not in %v", address, blocked)
		}
	}
}
