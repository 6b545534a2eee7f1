// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Write replaces name with data by way of temp, which must be in the same directory. Both paths are relative to root.
func Write(root *os.Root, name, temp string, data []byte, perm fs.FileMode) error {
	if err := Stage(root, temp, data, perm); err != nil {
		return err
	}
	return Commit(root, name, temp)
}

// Stage is the first half of Write: it writes and syncs temp. On failure it removes temp.
func Stage(root *os.Root, temp string, data []byte, perm fs.FileMode) error {
	file, err := root.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, perm)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	if err == nil {
		err = file.Sync()
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return errors.Join(err, root.Remove(temp))
	}
	return nil
}

// Commit is the second half of Write: it renames temp to name and syncs the directory. If the rename fails, it removes temp.
func Commit(root *os.Root, name, temp string) error {
	if err := root.Rename(temp, name); err != nil {
		return errors.Join(err, root.Remove(temp))
	}
	return SyncDir(root, filepath.Dir(name))
}

// SyncDir makes the creation, renaming and removal of entries in dir durable.
func SyncDir(root *os.Root, dir string) error {
	file, err := root.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}
