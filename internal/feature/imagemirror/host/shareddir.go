// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/util/atomicfile"
)

const (
	// markerFile is in each entry of the mirror, and holds the host's root directory.
	markerFile = ".tombolo"
	// stagingPrefix starts the name of an entry that is incomplete. No registry has such a name.
	stagingPrefix = ".tombolo-"
)

// sharedDir is a layout that adds entries to the owner's directory.
type sharedDir struct{ dir, rootDir string }

func (d sharedDir) apply(registries []string, to endpoint) error {
	var wanted []string
	for _, registry := range registries {
		if err := d.add(registry, to); err != nil {
			return err
		}
		wanted = append(wanted, entryName(registry))
	}
	names, err := listDir(d.dir)
	for _, name := range names {
		if d.owns(name) && !slices.Contains(wanted, name) {
			err = errors.Join(err, d.remove(name))
		}
	}
	return err
}

func (d sharedDir) clear() error { return d.apply(nil, endpoint{}) }

func (d sharedDir) owns(name string) bool {
	marker, err := os.ReadFile(filepath.Join(d.dir, name, markerFile))
	return err == nil && string(marker) == d.rootDir
}

func (d sharedDir) add(registry string, to endpoint) error {
	name := entryName(registry)
	if d.owns(name) {
		return nil
	}
	owners, err := d.ownerEntry(registry)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(d.dir, 0o755); err != nil {
		return err
	}
	staging, err := os.MkdirTemp(d.dir, stagingPrefix)
	if err != nil {
		return err
	}
	err = d.mark(staging)
	if err == nil {
		err = writeEntry(staging, owners, to)
	}
	if err == nil {
		err = os.Rename(staging, filepath.Join(d.dir, name))
	}
	return errors.Join(err, os.RemoveAll(staging))
}

// mark syncs the marker. If a power cut left it empty, the entry would count as the owner's and block every later pull.
func (d sharedDir) mark(entry string) error {
	root, err := os.OpenRoot(entry)
	if err != nil {
		return err
	}
	defer root.Close()
	return atomicfile.Stage(root, markerFile, []byte(d.rootDir), 0o600)
}

// remove renames an entry first, because an empty one would hide the owner's default entry.
func (d sharedDir) remove(name string) error {
	doomed := filepath.Join(d.dir, stagingPrefix+name)
	if err := os.RemoveAll(doomed); err != nil { // the rest of an interrupted removal
		return err
	}
	if err := os.Rename(filepath.Join(d.dir, name), doomed); err != nil {
		return err
	}
	return os.RemoveAll(doomed)
}

func (d sharedDir) ownerEntry(registry string) (ownerEntry, error) {
	name := entryName(registry)
	if path := findEntry(d.dir, name, registry); path != "" && !d.owns(name) {
		return ownerEntry{}, fmt.Errorf("%s is not Tombolo's: remove it to pull from this registry through the cluster", path)
	}
	return readOwnerEntry(findEntry(d.dir, defaultEntry), registry)
}

func (d sharedDir) ownerRegistries() (registries []string) {
	names, _ := listDir(d.dir) // a pull reports the error
	for _, name := range names {
		if name != defaultEntry && !strings.HasPrefix(name, ".") && !d.owns(name) {
			registries = append(registries, registryOf(name))
		}
	}
	return registries
}
