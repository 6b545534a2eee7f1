// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"log/slog"
	"maps"
	"slices"
	"sync"
)

// Config locates containerd's registry configuration. The zero value allows no mirror.
type Config struct {
	// Dir is containerd's config_path.
	Dir string
	// OwnerDir is set if Dir is a symlink that CreateOverlay has created, and is its usual target.
	OwnerDir string
}

// layout stores the mirror's entries where containerd reads them.
type layout interface {
	// apply makes the mirror serve exactly these registries. It is idempotent. After an error, the other entries still work.
	apply(registries []string, to endpoint) error
	// clear removes everything that apply has stored, also in an earlier process.
	clear() error
	// ownerEntry returns what the mirror's entry for a registry inherits, or why the owner's files rule out such an entry.
	ownerEntry(registry string) (ownerEntry, error)
	// ownerRegistries returns the registries whose own entries make ownerEntry fail.
	ownerRegistries() []string
}

// entries counts the CRI calls that need each registry's entry.
type entries struct {
	layout layout // nil without the owner's consent
	logger *slog.Logger

	mu     sync.Mutex
	holds  map[string]int
	closed bool
}

func newEntries(c Config, rootDir string, logger *slog.Logger) *entries {
	e := &entries{logger: logger, holds: map[string]int{}}
	switch {
	case c.OwnerDir != "":
		e.layout = overlay(c)
	case c.Dir != "":
		e.layout = sharedDir{dir: c.Dir, rootDir: rootDir}
	}
	return e
}

// hold makes containerd use the mirror for a registry until release is called.
func (e *entries) hold(registry string, to endpoint) (release func(), _ error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		return nil, errStopping
	}
	if e.holds[registry] == 0 {
		if err := e.layout.apply(append(e.registries(), registry), to); err != nil {
			return nil, err
		}
	}
	e.holds[registry]++
	return func() { e.release(registry, to) }, nil
}

func (e *entries) release(registry string, to endpoint) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.holds[registry]--
	if e.holds[registry] > 0 || e.closed {
		return
	}
	delete(e.holds, registry)
	e.report(e.layout.apply(e.registries(), to))
}

func (e *entries) ownerEntry(registry string) (ownerEntry, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.layout == nil {
		return ownerEntry{}, nil
	}
	return e.layout.ownerEntry(registry)
}

func (e *entries) registries() []string { return slices.Sorted(maps.Keys(e.holds)) }

func (e *entries) clear() {
	if e.layout != nil {
		e.report(e.layout.clear())
	}
}

// close removes all entries, including those of the calls that outlive the process.
func (e *entries) close() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.closed = true
	e.clear()
}

func (e *entries) report(err error) {
	if err != nil {
		e.logger.Warn("Failed to remove the registry mirror from containerd's configuration", "error", err)
	}
}
