// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
)

func put(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func mode(t *testing.T, path string) os.FileMode {
	t.Helper()
	info, err := os.Lstat(path)
	if err != nil {
		t.Fatal(err)
	}
	return info.Mode()
}

func TestHostPathTypes(t *testing.T) {
	dir := t.TempDir()
	file, folder, socket := filepath.Join(dir, "file"), filepath.Join(dir, "folder"), filepath.Join(dir, "socket")
	put(t, file, "x")
	if err := os.Mkdir(folder, 0o755); err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	if err := os.Symlink(folder, filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	missing := filepath.Join(dir, "missing")
	for _, test := range []struct {
		path, kind string
		want       string // part of the error, "" if there is none
	}{
		{missing, "", ""},
		{folder, "Directory", ""},
		{filepath.Join(dir, "link"), "Directory", ""},
		{file, "Directory", "hostPath type check failed: " + file + " is not a directory, it's a File"},
		{missing, "Directory", "hostPath type check failed, " + missing + " is not a directory, unable to determine its type"},
		{folder, "DirectoryOrCreate", ""},
		{file, "DirectoryOrCreate", "is not a directory, it's a File"},
		{file, "File", ""},
		{folder, "File", "is not a file, it's a Directory"},
		{missing, "File", "unable to determine its type"},
		{file, "FileOrCreate", ""},
		{folder, "FileOrCreate", "is not a file, it's a Directory"},
		{filepath.Join(missing, "file"), "FileOrCreate", "creating hostPath file"},
		{socket, "Socket", ""},
		{file, "Socket", "is not a socket file, it's a File"},
		{"/dev/null", "CharDevice", ""},
		{file, "CharDevice", "is not a character device, it's a File"},
		{"/dev/null", "BlockDevice", "is not a block device, it's a CharDevice"},
	} {
		err := ensureHostPath(t.Context(), test.path, v1.HostPathType(test.kind), false)
		switch {
		case test.want == "" && err != nil:
			t.Errorf("%s %q: %v", test.path, test.kind, err)
		case test.want != "" && (!errdefs.IsFailedPrecondition(err) || !strings.Contains(err.Error(), test.want)):
			t.Errorf("%s %q: %v, want %q", test.path, test.kind, err, test.want)
		}
	}
	for _, test := range []struct{ path, kind string }{{"relative", ""}, {"", ""}, {"/a/../b", ""}, {folder, "Folder"}} {
		if err := ensureHostPath(t.Context(), test.path, v1.HostPathType(test.kind), false); !errdefs.IsInvalidArgument(err) {
			t.Errorf("%q %q: %v", test.path, test.kind, err)
		}
	}
}

func TestHostPathIsCreatedForOrCreateTypes(t *testing.T) {
	dir := t.TempDir()
	deep := filepath.Join(dir, "a/b/c")
	if err := ensureHostPath(t.Context(), deep, "DirectoryOrCreate", false); err != nil {
		t.Fatal(err)
	}
	if got := mode(t, deep); got != fs.ModeDir|0o755 {
		t.Errorf("directory: %v", got)
	}
	file := filepath.Join(deep, "file")
	if err := ensureHostPath(t.Context(), file, "FileOrCreate", false); err != nil {
		t.Fatal(err)
	}
	if got := mode(t, file); got != 0o644 {
		t.Errorf("file: %v", got)
	}
}
