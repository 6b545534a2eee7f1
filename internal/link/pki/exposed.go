// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// otherBits are the permission bits for other users. Group access is not reported because it is deliberate, as with fsGroup.
const otherBits fs.FileMode = 0o007

// Exposure is a key file or key directory that every local user can access.
type Exposure struct{ What, Remedy string }

// String returns the problem and its remedy.
func (e Exposure) String() string { return e.What + ": " + e.Remedy }

// Exposed returns the paths that other users can access. It skips empty and missing paths, and files in Secret volumes.
func Exposed(paths ...string) (found []Exposure) {
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil || info.Mode()&otherBits == 0 || inSecretVolume(path) {
			continue
		}
		found = append(found, Exposure{
			What:   fmt.Sprintf("the keys in %s are accessible to all users of this machine (mode %04o)", path, info.Mode().Perm()),
			Remedy: "chmod o-rwx " + path,
		})
	}
	return found
}

// KeysIn returns the paths of the *.key files in dir.
func KeysIn(dir string) (paths []string) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil // loading the keys reports the error
	}
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) == keySuffix {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	return paths
}

// inSecretVolume reports whether path is in a Secret volume, whose files are private to the pod despite their default mode of 0644.
// The kubelet projects such files through a symlink to a directory whose name starts with "..".
func inSecretVolume(path string) bool {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return false
	}
	resolved, err := filepath.EvalSymlinks(absolute)
	return err == nil && strings.Contains(resolved, "/..")
}
