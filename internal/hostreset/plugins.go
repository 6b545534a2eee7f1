// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostreset

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/internal/plugins"
)

// removePluginFiles removes the records, the sockets and the empty directories of plugins. Any other file belongs to a driver, and
// may be the data of a volume.
func removePluginFiles(root string) error {
	if _, err := removeMatches(root, plugins.RecordsDir+"/*/*.json*", plugins.RecordsDir+"/*", plugins.RecordsDir); err != nil {
		return err
	}
	for _, dir := range plugins.Dirs() {
		// Drivers put their sockets at most one level down. Volumes are mounted deeper.
		for _, pattern := range []string{dir + "/*/*", dir + "/*", dir} {
			paths, err := fs.Glob(os.DirFS(root), pattern)
			if err != nil {
				return err
			}
			for _, path := range paths {
				path = filepath.Join(root, path)
				if info, err := os.Lstat(path); err != nil || info.Mode().Type() != fs.ModeSocket {
					removeEmptyDir(path)
				} else if err := os.Remove(path); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
