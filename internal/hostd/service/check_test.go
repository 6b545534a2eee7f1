// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package service

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func mountTmpfs(t *testing.T, dir string, flags uintptr) {
	t.Helper()
	must(t, os.MkdirAll(dir, 0o755))
	err := unix.Mount("tmpfs", dir, "tmpfs", flags, "")
	if errors.Is(err, unix.EPERM) {
		t.Skip("mounting requires root")
	}
	must(t, err)
	t.Cleanup(func() { _ = unix.Unmount(dir, unix.MNT_DETACH) })
}

func TestBinaryGoesToOptIfUsrLocalIsUnusable(t *testing.T) {
	for dir, flags := range map[string]uintptr{"usr": unix.MS_RDONLY, "usr/local/bin": unix.MS_RDONLY, "usr/local": unix.MS_NOEXEC} {
		m, s := newSystem(t), newService()
		s.Invitation = "token@pool:1"
		mountTmpfs(t, filepath.Join(m.Root, dir), flags)
		must(t, m.Check())
		must(t, m.Install(t.Context(), s))
		wantFile(t, m, "opt/bin/tombolo", 0o755, "#!/bin/sh\n")
		for _, unit := range []string{unitDir + HostUnit, unitDir + PoolUnit, dropInPath} {
			text, err := os.ReadFile(filepath.Join(m.Root, unit))
			must(t, err)
			if strings.Contains(string(text), binaryPath) || !strings.Contains(string(text), "/opt/bin/tombolo host") {
				t.Errorf("%s runs another binary:\n%s", unit, text)
			}
		}
	}
}

func TestCheckNamesTheReadOnlyDirectory(t *testing.T) {
	for want, dirs := range map[string][]string{"opt/bin": {"usr", "opt"}, "etc/tombolo": {"etc/tombolo"}, "etc/systemd/system": {unitDir}} {
		m := newSystem(t)
		for _, dir := range dirs {
			mountTmpfs(t, filepath.Join(m.Root, dir), unix.MS_RDONLY)
		}
		if err := m.Check(); !errors.Is(err, unix.EROFS) || !strings.Contains(err.Error(), want) {
			t.Errorf("Check = %v, want EROFS for %s", err, want)
		}
	}
}
