// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package debian

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestPresentFindsCommandsOnThePathAndFilesByPattern(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "tool-of-this-test"), nil, 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	tests := []struct {
		name string
		p    probe
		want bool
	}{
		{"command on the path", probe{command: "tool-of-this-test"}, true},
		{"command elsewhere", probe{command: "no-tool-of-this-test"}, false},
		{"folder of that name", probe{command: ".."}, false},
		{"file by pattern", probe{files: []string{"/nowhere/*", dir + "/tool-*"}}, true},
		{"no file", probe{files: []string{dir + "/other-*"}}, false},
		{"not a static program", probe{files: []string{dir + "/tool-*"}, static: true}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.p.present(); got != tt.want {
				t.Errorf("present() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestEnsureRejectsUnknownPackage(t *testing.T) {
	err := Ensure(t.Context(), []string{"emacs"}, io.Discard)
	if err == nil || !strings.Contains(err.Error(), "emacs") {
		t.Errorf("error %v, want one that names the package", err)
	}
}

func TestEnsureDoesNothingWithoutPackages(t *testing.T) {
	t.Setenv("PATH", "") // no apt-get either
	if err := Ensure(t.Context(), nil, io.Discard); err != nil {
		t.Error(err)
	}
}

func TestLauncherRunsUnpackedServerWithItsHelpers(t *testing.T) {
	root, bin := filepath.Join(t.TempDir(), "user's cache"), t.TempDir()
	for _, file := range []string{"usr/sbin/sshd", "usr/lib/openssh/sshd-session"} {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(root, file)), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(root, file), []byte("#!/bin/sh\necho \"$0 $*\"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := servers()["openssh-server"].writeLaunchers(root, bin); err != nil {
		t.Fatal(err)
	}
	got, err := exec.Command(filepath.Join(bin, "sshd"), "-D").Output()
	if want := root + "/usr/sbin/sshd -oSshdSessionPath=" + root + "/usr/lib/openssh/sshd-session -D\n"; err != nil || string(got) != want {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

func TestNewestInSeriesSkipsOtherSeriesAndSourcePackages(t *testing.T) {
	const table = `containerd | 2.2.1-1 | http://example.com updates/main amd64 Packages
containerd | 1.7.30-1 | http://example.com updates/main Sources
containerd | 1.7.28-1 | http://example.com security/main amd64 Packages
containerd | 1.6.20~ds1-1 | http://example.com stable/main amd64 Packages
`
	for series, want := range map[string]string{"1.6. 1.7.": "1.7.28-1", "1.6.": "1.6.20~ds1-1", "1.5.": ""} {
		if got := newestInSeries(table, strings.Fields(series)); got != want {
			t.Errorf("the newest version of %q is %q, want %q", series, got, want)
		}
	}
}
