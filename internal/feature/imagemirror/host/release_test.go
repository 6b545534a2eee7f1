// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// release04 has what the code of release 0.4 leaves if it is killed during a pull. The files must never be regenerated.
const release04 = "testdata/release-0.4"

func TestRelease04EntryIsRemovedFromASharedDirectory(t *testing.T) {
	dir := ownerDir(t, map[string]string{"quay.io/hosts.toml": ownersHosts})
	must(t, os.CopyFS(dir, os.DirFS(filepath.Join(release04, "shared"))))
	must(t, sharedDir{dir: dir, rootDir: "/var/lib/tombolo"}.clear())
	names, err := listDir(dir)
	must(t, err)
	if !slices.Equal(names, []string{"quay.io"}) {
		t.Errorf("the directory has %q, want only the owner's entry", names)
	}
}

func TestRelease04GenerationIsRemovedFromAnOverlay(t *testing.T) {
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS(filepath.Join(release04, "overlay"))))
	c := Config{Dir: filepath.Join(dir, "certs.d"), OwnerDir: ownerDir(t, map[string]string{"quay.io/hosts.toml": ownersHosts})}
	// The release's symlink is absolute, so it cannot be stored.
	must(t, os.Symlink(filepath.Join(dir, "certs.d.mirror", "3245088247"), c.Dir))
	if !IsOverlay(c) {
		t.Fatal("the overlay is not recognized")
	}
	must(t, overlay(c).clear())
	names, err := listDir(dir)
	must(t, err)
	if !slices.Equal(names, []string{"certs.d"}) || read(c.Dir, "quay.io", hostsFile) != ownersHosts {
		t.Errorf("the directory has %q, want only a symlink to the owner's directory", names)
	}
}
