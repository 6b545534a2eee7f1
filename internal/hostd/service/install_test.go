// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package service

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/deploy/systemd"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newSystem returns a temporary directory with a systemctl that records its arguments.
func newSystem(t *testing.T) System {
	t.Helper()
	root := t.TempDir()
	m := System{Root: root, Binary: filepath.Join(root, "download"), Systemctl: filepath.Join(root, "systemctl")}
	must(t, os.MkdirAll(filepath.Join(root, unitDir), 0o755))
	must(t, os.WriteFile(m.Binary, []byte("#!/bin/sh\n"), 0o755))
	must(t, os.WriteFile(m.Systemctl, []byte("#!/bin/sh\necho \"$*\" >> \"$0.log\"\n"), 0o755))
	return m
}

func newService() Service {
	return Service{
		RootDir: "/srv/100% full", Certificate: "/srv/100% full/link/host.pem",
		Environment: map[string]string{"TOMBOLO_ROOT": "/srv/100% full", "TOMBOLO_PROXY": `http://me:a"b\c@proxy:3128`},
	}
}

func install(t *testing.T, m System, s Service, want ...string) {
	t.Helper()
	must(t, m.Install(t.Context(), s))
	calls, err := os.ReadFile(m.Systemctl + ".log")
	must(t, err)
	must(t, os.Remove(m.Systemctl+".log"))
	if string(calls) != strings.Join(want, "\n")+"\n" {
		t.Errorf("systemctl calls:\n%swant %q", calls, want)
	}
}

func wantFile(t *testing.T, m System, path string, mode fs.FileMode, suffix string) {
	t.Helper()
	info, err := os.Stat(filepath.Join(m.Root, path))
	must(t, err)
	content, err := os.ReadFile(filepath.Join(m.Root, path))
	must(t, err)
	if info.Mode().Perm() != mode || !strings.HasSuffix(string(content), suffix) {
		t.Errorf("%s has mode %v and content\n%s\nwant %v and the suffix\n%s", path, info.Mode(), content, mode, suffix)
	}
}

func TestInstallRestartsTheHostOnlyAfterAChange(t *testing.T) {
	m, s := newSystem(t), newService()
	must(t, m.Check())
	install(t, m, s, "daemon-reload", "enable "+HostUnit, "restart "+HostUnit)
	wantFile(t, m, binaryPath, 0o755, "#!/bin/sh\n")
	wantFile(t, m, unitDir+HostUnit, 0o644, systemd.HostUnit)
	wantFile(t, m, dropInPath, 0o644, systemd.JoinedDropIn+"\n[Unit]\nRequiresMountsFor=\"/srv/100%% full\"\nConditionPathExists=/srv/100%% full/link/host.pem\n")
	wantFile(t, m, environmentPath, 0o600, `TOMBOLO_PROXY="http://me:a\"b\\c@proxy:3128"`+"\n"+`TOMBOLO_ROOT="/srv/100% full"`+"\n")
	install(t, m, s, "daemon-reload", "enable "+HostUnit, "start "+HostUnit)

	must(t, os.WriteFile(m.Binary, []byte("#!/bin/sh\n# newer\n"), 0o755))
	install(t, m, s, "daemon-reload", "enable "+HostUnit, "restart "+HostUnit)
	wantFile(t, m, binaryPath, 0o755, "# newer\n")
}

func TestInstallRestartsTheHostAfterAnInterruptedUpgrade(t *testing.T) {
	m, s := newSystem(t), newService()
	interrupted := m
	interrupted.Systemctl = "false"
	if err := interrupted.Install(t.Context(), s); err == nil {
		t.Fatal("Install succeeded without systemctl")
	}
	install(t, m, s, "daemon-reload", "enable "+HostUnit, "restart "+HostUnit)
}

func TestPoolUnitIsAddedAndRemovedWithoutStoppingIt(t *testing.T) {
	m, s := newSystem(t), newService()
	for _, step := range []struct{ invitation, verb string }{{"first@pool:1", "restart "}, {"second@pool:1", "start "}} {
		s.Invitation = step.invitation
		install(t, m, s, "daemon-reload", "enable "+HostUnit, step.verb+HostUnit, "enable --now "+PoolUnit)
		wantFile(t, m, tokenPath, 0o600, step.invitation+"\n")
	}
	s.Invitation = ""
	install(t, m, s, "disable "+PoolUnit, "daemon-reload", "enable "+HostUnit, "start "+HostUnit)
	for _, f := range s.poolFiles(binaryPath) {
		if _, err := os.Stat(filepath.Join(m.Root, f.path)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s remains: %v", f.path, err)
		}
	}
}

func TestFailuresNameTheCause(t *testing.T) {
	m := newSystem(t)
	must(t, os.WriteFile(m.Systemctl, []byte("#!/bin/sh\necho no bus >&2; exit 1\n"), 0o755))
	if err := m.Install(t.Context(), newService()); err == nil || !strings.Contains(err.Error(), "systemctl daemon-reload: exit status 1: no bus") {
		t.Errorf("Install: %v", err)
	}
	must(t, os.Remove(m.Systemctl))
	if err := m.Check(); err == nil || !strings.Contains(err.Error(), "no systemd") {
		t.Errorf("Check: %v", err)
	}
}

func TestUnitsReferToTheInstalledFiles(t *testing.T) {
	for unit, paths := range map[string][]string{
		systemd.JoinedDropIn: {binaryPath, environmentPath},
		systemd.PoolUnit:     {binaryPath, environmentPath, tokenPath},
	} {
		for _, path := range paths {
			if !strings.Contains(unit, "/"+path) {
				t.Errorf("/%s is missing from:\n%s", path, unit)
			}
		}
	}
}

func TestSystemdAcceptsTheInstalledUnits(t *testing.T) {
	analyze, err := exec.LookPath("systemd-analyze")
	if err != nil {
		t.Skip(err)
	}
	m, s := newSystem(t), newService()
	s.Invitation = "token@pool:1"
	must(t, m.Install(t.Context(), s))
	must(t, write(filepath.Join(m.Root, unitDir, "sysinit.target"), file{content: []byte("[Unit]\n"), mode: 0o644}))
	for _, program := range []string{"bin/sh", "usr/bin/systemctl"} {
		must(t, write(filepath.Join(m.Root, program), file{content: []byte("#!/bin/sh\n"), mode: 0o755}))
	}
	out, err := exec.CommandContext(t.Context(), analyze, "verify", "--man=no", "--root="+m.Root, HostUnit, PoolUnit).CombinedOutput()
	if err != nil || len(out) > 0 {
		t.Errorf("%v: %s", err, out)
	}
}
