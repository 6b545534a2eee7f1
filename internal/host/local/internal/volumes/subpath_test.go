// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
)

func partOf(path string) host.SubPath {
	return host.SubPath{Volume: "v", Kind: host.EmptyDirVolume, Path: path, Container: "c", Mount: 1}
}

// FuzzResolve searches for a subPath that escapes its directory.
func FuzzResolve(f *testing.F) {
	for _, part := range []string{"a", "a/b", "link/x", "..", "a/../..", "/", "up/x", "\x00", strings.Repeat("a/", 300)} {
		f.Add(part, "..")
	}
	f.Fuzz(func(t *testing.T, part, target string) {
		const longest = 2048 // /proc cannot report the location of a file whose path has 4096 bytes
		if len(part) > longest || checkSubPath("uid", partOf(part)) != nil {
			return
		}
		outer, err := filepath.EvalSymlinks(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		base := filepath.Join(outer, "volume")
		if err := os.MkdirAll(filepath.Join(base, "a"), 0o755); err != nil {
			t.Fatal(err)
		}
		_ = os.Symlink(target, filepath.Join(base, "link"))
		_ = os.Symlink("..", filepath.Join(base, "up"))
		file, err := openSubPath(t.Context(), base, false, part, true)
		if err != nil {
			return
		}
		defer file.Close()
		found, err := os.Readlink(fsutil.FDPath(file))
		if err != nil || found != base && !strings.HasPrefix(found, base+"/") {
			t.Errorf("%q is %s, %v", part, found, err)
		}
	})
}
