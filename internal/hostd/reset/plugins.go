// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reset

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/internal/pluginapi"
)

// removePluginFiles removes the sockets, the empty directories and the records of plugins. Any other file belongs to a driver, and
// may be the data of a volume. While a volume is staged, the records stay, so that a later node can have it unstaged.
func removePluginFiles(root *os.Root) error {
	errs := []error{prune(root, pluginapi.CSIBlockDir, 1), prune(root, pluginapi.CSIDir, 1)}
	for _, dir := range pluginapi.Dirs() {
		errs = append(errs, prune(root, dir, 2)) // drivers put their sockets at most one level down, and volumes are mounted deeper
	}
	if err := errors.Join(errs...); err != nil || exists(filepath.Join(root.Name(), pluginapi.CSIDir)) {
		return err
	}
	_, err := removeMatches(root.Name(), pluginapi.RecordsDir+"/*/*.json*", pluginapi.RecordsDir+"/*", pluginapi.RecordsDir)
	return err
}

// prune removes the sockets and empty directories up to depth levels below dir, and then dir if it is empty.
func prune(root *os.Root, dir string, depth int) error {
	if depth > 0 {
		entries, err := listDir(root, dir)
		if err != nil {
			return err
		}
		for _, entry := range entries {
			switch path := filepath.Join(dir, entry.Name()); entry.Type() {
			case fs.ModeSocket:
				err = root.Remove(path)
			case fs.ModeDir:
				err = prune(root, path, depth-1)
			}
			if err != nil {
				return err
			}
		}
	}
	removeEmptyDirIn(root, dir)
	return nil
}
