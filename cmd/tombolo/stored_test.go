// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredConfigFilesAreValid(t *testing.T) {
	stored.Each(t, "config", "0.1", func(f *stored.Fixture) {
		dir := f.Unpack("config")
		for file, required := range map[string][]string{
			"node.yaml": {"--name=edge", "--host=unix:///run/containerd/containerd.sock"},
			"host.yaml": {"--tls-cert-file=host.crt", "--tls-private-key-file=host.key", "--client-ca-file=ca.crt"},
		} {
			if code, _, errs := execute(append([]string{"config", "check", filepath.Join(dir, file), "--"}, required...)...); code != exitSuccess {
				f.Errorf("%s: exit %d, %s", file, code, errs)
			}
		}
	})
}

var (
	unitCommand  = regexp.MustCompile(`(?m)^Exec.*?/tombolo ((?:[a-z][a-z-]* ?)+)(.*)$`)
	unitVariable = regexp.MustCompile(`(?m)^TOMBOLO_(\w+)=`)
)

// TestStoredUnitsUseExistingCommandsAndFlags matters because a host upgrade replaces only the binary.
func TestStoredUnitsUseExistingCommandsAndFlags(t *testing.T) {
	stored.Each(t, "pool", "0.2", func(f *stored.Fixture) {
		requireFlags := func(command string, flags ...string) {
			_, help, _ := execute(append(strings.Fields(command), "--help")...)
			for _, want := range append(flags, "Usage:\n  tombolo "+strings.TrimSpace(command)) {
				if !regexp.MustCompile(want + `[ [\n]`).MatchString(help) {
					f.Errorf("the help of tombolo %s lacks %q", command, want)
				}
			}
		}
		var units string
		for _, name := range append(f.Glob("etc/systemd/system/*.service"), f.Glob("etc/systemd/system/*.d/*")...) {
			units += strings.ReplaceAll(string(f.Read(name)), "\\\n", " ")
		}
		commands := unitCommand.FindAllStringSubmatch(units, -1)
		variables := unitVariable.FindAllStringSubmatch(string(f.Read("etc/tombolo/joined.env")), -1)
		if len(commands) < 4 || len(variables) < 2 {
			f.Fatalf("found only the commands %q and the variables %q", commands, variables)
		}
		for _, command := range commands {
			requireFlags(command[1], regexp.MustCompile(`--[a-z-]+`).FindAllString(command[2], -1)...)
		}
		for _, variable := range variables {
			if "TOMBOLO_"+variable[1] == consentVariable { // it has no flag
				f.Equal("who has allowed upgrades", strings.Contains(string(f.Read("etc/tombolo/joined.env")), `SET_BY="`+setByOwner), true)
				continue
			}
			requireFlags("host", "--"+strings.ReplaceAll(strings.ToLower(variable[1]), "_", "-"))
		}
	})
}
