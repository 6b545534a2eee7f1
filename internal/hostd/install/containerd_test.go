// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/deploy/systemd"
)

func TestUnitAndConfigNameThePathsThatUninstallRemoves(t *testing.T) {
	for text, parts := range map[string][]string{
		systemd.ContainerdUnit: {
			"ExecStart=" + unitBinary + " --config " + configPath, "--address " + Socket + " --root " + dataDir + " --state " + stateDir + "\n",
			"\nKillMode=process\n",
		},
		baseConfig: {`"` + importsDir + `/*.toml"`, `"` + cniConfDir + `"`, `"` + cniBinDir + `"`, `"` + dataDir + "/", `"` + stateDir + "/"},
	} {
		for _, part := range parts {
			if !strings.Contains(text, part) {
				t.Errorf("%q is missing from:\n%s", part, text)
			}
		}
	}
}

func TestMountBelowTheDataDirectoryPreventsItsRemoval(t *testing.T) {
	dir := t.TempDir()
	rootfs := filepath.Join(dir, "rootfs")
	wantError(t, "mkdir", os.Mkdir(rootfs, 0o755), "")
	err := unix.Mount("tmpfs", rootfs, "tmpfs", 0, "")
	if errors.Is(err, unix.EPERM) {
		t.Skip("mounting requires root")
	}
	wantError(t, "mount", err, "")
	t.Cleanup(func() { _ = unix.Unmount(rootfs, unix.MNT_DETACH) })
	wantError(t, "below", requireNoMounts(dir), rootfs+" is still mounted")
	wantError(t, "the directory itself", requireNoMounts(rootfs), "")
}
