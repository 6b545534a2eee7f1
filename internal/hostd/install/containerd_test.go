// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pelletier/go-toml/v2"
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

func TestUnitRaisesTheInotifyLimitAndNeverLowersIt(t *testing.T) {
	const sysctl = "/proc/sys/fs/inotify/max_user_instances"
	_, script, _ := strings.Cut(systemd.ContainerdUnit, "\nExecStartPre=-/bin/sh -c '")
	script, _, _ = strings.Cut(script, "'\n")
	if !strings.Contains(script, sysctl) {
		t.Fatalf("the unit does not set %s", sysctl)
	}
	file := filepath.Join(t.TempDir(), "limit")
	script = strings.NewReplacer("$$", "$", sysctl, file).Replace(script)
	for before, want := range map[string]string{"128\n": "8192\n", "65536\n": "65536\n"} {
		wantError(t, "write", os.WriteFile(file, []byte(before), 0o644), "")
		wantError(t, "run", exec.CommandContext(t.Context(), "sh", "-c", script).Run(), "")
		if got, _ := os.ReadFile(file); string(got) != want {
			t.Errorf("the limit %q became %q, want %q", before, got, want)
		}
	}
}

func TestConfigForDevicesIsValidAndStable(t *testing.T) {
	config := withDevices(baseConfig, "/usr/bin/nvidia-container-runtime")
	var parsed struct{ Plugins map[string]map[string]any }
	wantError(t, "parse", toml.Unmarshal([]byte(config), &parsed), "")
	if section := parsed.Plugins["io.containerd.grpc.v1.cri"]; section["enable_cdi"] != true || section["cni"] == nil {
		t.Errorf("the CRI section is %v", section)
	}
	if again := withDevices(config, "/usr/bin/nvidia-container-runtime"); again != config {
		t.Errorf("a second run changes the configuration to:\n%s", again)
	}
}
