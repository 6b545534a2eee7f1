// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// overlay is a layout in which Dir is a symlink. It points to OwnerDir, or to a generation: a directory with the mirror's entries and
// with links to the owner's other ones.
type overlay Config

// CreateOverlay creates the symlink of a Config with an OwnerDir, unless it exists.
func CreateOverlay(c Config) error {
	if err := os.MkdirAll(filepath.Dir(c.Dir), 0o755); err != nil {
		return err
	}
	if err := os.Symlink(c.OwnerDir, c.Dir); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// IsOverlay reports whether dir is a symlink that only CreateOverlay and a Mirror have changed.
func IsOverlay(c Config) bool {
	target, err := os.Readlink(c.Dir)
	return err == nil && (target == c.OwnerDir || filepath.Dir(target) == overlay(c).generations())
}

// RemoveOverlay reverses CreateOverlay. It is idempotent.
func RemoveOverlay(c Config) error {
	if IsOverlay(c) {
		if err := os.Remove(c.Dir); err != nil {
			return err
		}
	}
	return os.RemoveAll(overlay(c).generations())
}

func (o overlay) generations() string { return o.Dir + ".mirror" }

func (o overlay) apply(registries []string, to endpoint) error {
	previous, err := os.Readlink(o.Dir)
	if err != nil {
		return err
	}
	next := o.OwnerDir
	if len(registries) > 0 {
		if next, err = o.generate(registries, to); err != nil {
			return err
		}
	}
	if err := o.pointTo(next); err != nil {
		return err
	}
	// containerd may be in the middle of a lookup in the previous generation.
	names, _ := listDir(o.generations())
	for _, name := range names {
		if path := filepath.Join(o.generations(), name); path != next && path != previous {
			_ = os.RemoveAll(path) // the next change tries again
		}
	}
	return nil
}

func (o overlay) generate(registries []string, to endpoint) (string, error) {
	if err := os.MkdirAll(o.generations(), 0o700); err != nil {
		return "", err
	}
	generation, err := os.MkdirTemp(o.generations(), "")
	if err != nil {
		return "", err
	}
	if err := o.fill(generation, registries, to); err != nil {
		return "", errors.Join(err, os.RemoveAll(generation))
	}
	return generation, nil
}

func (o overlay) fill(generation string, registries []string, to endpoint) error {
	others, err := listDir(o.OwnerDir)
	if err != nil {
		return err
	}
	for _, registry := range registries {
		owners, err := o.ownerEntry(registry)
		if err != nil {
			return err
		}
		name := entryName(registry)
		entry := filepath.Join(generation, name)
		if err := os.Mkdir(entry, 0o700); err != nil {
			return err
		}
		if err := writeEntry(entry, owners, to); err != nil {
			return err
		}
		others = slices.DeleteFunc(others, func(other string) bool { return other == name })
	}
	return linkAll(o.OwnerDir, generation, others)
}

// pointTo replaces the symlink atomically.
func (o overlay) pointTo(target string) error {
	if current, _ := os.Readlink(o.Dir); current == target {
		return nil
	}
	staging := filepath.Join(o.generations(), "link")
	if err := os.MkdirAll(o.generations(), 0o700); err != nil {
		return err
	}
	if err := os.RemoveAll(staging); err != nil {
		return err
	}
	if err := os.Symlink(target, staging); err != nil {
		return err
	}
	return os.Rename(staging, o.Dir)
}

func (o overlay) clear() error {
	if err := o.pointTo(o.OwnerDir); err != nil {
		return err
	}
	return os.RemoveAll(o.generations())
}

func (o overlay) ownerEntry(registry string) (ownerEntry, error) {
	return readOwnerEntry(findEntry(o.OwnerDir, entryName(registry), registry, defaultEntry), registry)
}

func (o overlay) ownerRegistries() (registries []string) {
	names, _ := listDir(o.OwnerDir) // a pull reports the error
	for _, name := range names {
		entry := filepath.Join(o.OwnerDir, name)
		if name == defaultEntry || findEntry(entry, hostsFile) == "" {
			continue
		}
		if _, err := o.ownerEntry(registryOf(name)); err != nil {
			registries = append(registries, registryOf(name))
		}
	}
	return registries
}
