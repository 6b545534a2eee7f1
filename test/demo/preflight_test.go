// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// fakes maps commands to the shell scripts that replace them.
type fakes map[string]string

// preflight runs the script on a machine that is suitable except for the changes.
func preflight(t *testing.T, changes fakes) (string, error) {
	t.Helper()
	dir := t.TempDir()
	commands := fakes{
		"id": "echo 0", "go": "echo " + dir, "df": "echo 100000", "zcat": "false", "cat": "false",
		"uname":   `if [ "$1" = -s ]; then echo Linux; else echo 6.1.0; fi`,
		"grep":    `[ "$3" = /proc/self/mounts ] || command -p grep "$@"`,
		"apt-get": "", "unshare": "", "nsenter": "", "mount": "", "hostname": "", "iptables": "",
	}
	maps.Copy(commands, changes)
	for name, script := range commands {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	// Go's test cache tracks only the files that the test itself reads.
	script, err := os.ReadFile("preflight.sh")
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", string(script), "preflight", "demo", "5")
	cmd.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "HOME=" + dir, "TMPDIR=" + dir}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestPreflightAcceptsASuitableMachine(t *testing.T) {
	for _, changes := range []fakes{nil, {"iptables": `echo "-P $2 DROP"; echo "-A $2 -i tb-+ -j ACCEPT"`}} {
		if out, err := preflight(t, changes); err != nil || out != "" {
			t.Errorf("with %v, the script returned %v and printed %q", changes, err, out)
		}
	}
}

func TestPreflightReportsTheRemedy(t *testing.T) {
	for name, tc := range map[string]struct {
		changes fakes
		want    string
	}{
		"macOS":           {fakes{"uname": "echo Darwin"}, "Use a Linux VM"},
		"no root":         {fakes{"id": "echo 1000"}, `sudo env "PATH=$PATH" make demo`},
		"old Go":          {fakes{"go": "false"}, "Install the Go version"},
		"container":       {fakes{"unshare": "false"}, "privileged container"},
		"no overlay":      {fakes{"unshare": `[ "$1" = --net ]`}, "modprobe overlay"},
		"old kernel":      {fakes{"uname": `if [ "$1" = -s ]; then echo Linux; else echo 4.19.0; fi`}, "Boot Linux 5.4"},
		"missing module":  {fakes{"zcat": "echo CONFIG_VETH=m; echo '# CONFIG_BRIDGE is not set'"}, "lacks CONFIG_BRIDGE "},
		"Docker firewall": {fakes{"cat": "echo 1", "iptables": `echo "-P FORWARD DROP"`}, "iptables -I FORWARD -i tb-+ -j ACCEPT"},
		"small disk":      {fakes{"df": "echo 2000"}, "set TOMBOLO_CACHE"},
		"disk pressure":   {fakes{"df": `if [ "$2" = --output=size ]; then echo 1000000; else echo 100000; fi`}, "15% of its disk"},
	} {
		t.Run(name, func(t *testing.T) {
			if out, err := preflight(t, tc.changes); err == nil || !strings.Contains(out, tc.want) {
				t.Errorf("the script returned %v and printed %q, want a failure with %q", err, out, tc.want)
			}
		})
	}
}
