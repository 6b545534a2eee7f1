// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// wantError expects no error if want is empty.
func wantError(t *testing.T, name string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%s: error %v, want %q", name, err, want)
	}
}

func TestMachineCheck(t *testing.T) {
	lacks := errors.New("the kernel lacks a module")
	for name, test := range map[string]struct {
		edit                 func(*Facts)
		chosenSocket, hasCNI bool
		warning, err         string
	}{
		"supported":              {edit: func(*Facts) {}},
		"unknown kernel version": {edit: func(f *Facts) { f.Kernel = "" }},
		"old kernel":             {edit: func(f *Facts) { f.Kernel = "4.18.0-553.el8_10.x86_64" }, err: "5.4 or later"},
		"no memory controller":   {edit: func(f *Facts) { f.Controllers = []string{"cpu", "pids"} }, err: "lacks the cgroup controllers memory"},
		"Raspberry Pi":           {edit: func(f *Facts) { f.Controllers = []string{"cpu", "pids"} }, err: "/boot/firmware/cmdline.txt, and reboot"},
		"kubelet":                {edit: func(f *Facts) { f.Kubelet = true }, err: "a kubelet runs"},
		"kubelet, own socket":    {edit: func(f *Facts) { f.Kubelet = true }, chosenSocket: true},
		"no pod network":         {edit: func(f *Facts) { f.PodNetwork = lacks }, err: "lacks a module"},
		"no pod network, CNI":    {edit: func(f *Facts) { f.PodNetwork = lacks }, hasCNI: true, warning: "lacks a module"},
		"no cluster network":     {edit: func(f *Facts) { f.ClusterNetwork = lacks }, warning: "will not reach"},
	} {
		facts := Facts{Kernel: "5.4.0-150-generic", Controllers: []string{"cpu", "memory", "pids"}}
		test.edit(&facts)
		warning, err := facts.check(test.chosenSocket, test.hasCNI)
		wantError(t, name, warning, test.warning)
		wantError(t, name, err, test.err)
	}
	wantError(t, "no systemd", Facts{Root: true}.checkAccess(), "does not run systemd")
}

func TestDiskCheck(t *testing.T) {
	for name, test := range map[string]struct {
		fs  host.Filesystem
		err string
	}{
		"unknown":       {},
		"enough":        {fs: host.Filesystem{CapacityBytes: 10 << 30, AvailableBytes: 2 << 30}},
		"disk pressure": {host.Filesystem{CapacityBytes: 100 << 30, AvailableBytes: 9 << 30}, "needs 10240 MiB"},
		"small disk":    {host.Filesystem{CapacityBytes: 1 << 30, AvailableBytes: 400 << 20}, "needs 500 MiB"},
		"no inodes":     {host.Filesystem{Inodes: 1000, InodesAvailable: 49}, "49 free inodes"},
	} {
		wantError(t, name, checkDisk(test.fs, host.EvictNodeFS), test.err)
	}
}

func TestContainerdChoice(t *testing.T) {
	down, withoutCRI := Runtime{Err: errors.New("no such file")}, Runtime{Err: errors.New("unimplemented"), WithoutCRI: true}
	for name, test := range map[string]struct {
		facts runtimeFacts
		own   bool
		err   string
	}{
		"serves CRI":             {facts: runtimeFacts{enabled: true, hasBinary: true}},
		"Docker's":               {facts: runtimeFacts{Runtime: withoutCRI, enabled: true, hasBinary: true}, own: true},
		"disabled package":       {facts: runtimeFacts{Runtime: down, hasBinary: true}, own: true},
		"none":                   {facts: runtimeFacts{Runtime: down, hasPackageManager: true}, own: true},
		"ours, running":          {facts: runtimeFacts{socket: Socket, fixed: true, hasBinary: true}, own: true},
		"ours, stopped":          {facts: runtimeFacts{Runtime: down, socket: Socket, fixed: true, enabled: true, hasBinary: true}, own: true},
		"none, no manager":       {facts: runtimeFacts{Runtime: down}, err: "install containerd 1.6 or later"},
		"enabled but down":       {facts: runtimeFacts{Runtime: down, enabled: true, hasBinary: true}, err: "is enabled but does not respond"},
		"has pods but is down":   {facts: runtimeFacts{Runtime: down, fixed: true, hasBinary: true}, err: "start it with CRI enabled"},
		"binary at unknown path": {facts: runtimeFacts{Runtime: withoutCRI, hasPackageManager: true}, err: "its binary is in none of"},
	} {
		own, err := test.facts.needsOwnInstance()
		wantError(t, name, err, test.err)
		if own != test.own {
			t.Errorf("%s: own instance = %t", name, own)
		}
	}
}
