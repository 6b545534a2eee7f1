// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostreset

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/internal/plugins"
)

// csiDir has the staging paths of CSI volumes, below a directory for each driver.
const csiDir = plugins.PluginsDir + "/kubernetes.io/csi"

// removePluginFiles removes the sockets, the empty directories and the records of plugins. Any other file belongs to a driver, and
// may be the data of a volume. While a volume is staged, the records stay, so that a later node can have it unstaged.
func removePluginFiles(root string) error {
	for _, pattern := range []string{csiDir + "/volumeDevices/*", csiDir + "/*"} {
		paths, err := fs.Glob(os.DirFS(root), pattern)
		if err != nil {
			return err
		}
		for _, path := range paths {
			removeEmptyDir(filepath.Join(root, path))
		}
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
	if exists(filepath.Join(root, csiDir)) {
		return nil
	}
	_, err := removeMatches(root, plugins.RecordsDir+"/*/*.json*", plugins.RecordsDir+"/*", plugins.RecordsDir)
	return err
}
