// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshdial

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"runtime"

	"github.com/tombolo-dev/tombolo/internal/util/binaries"
)

// Binaries locates the tombolo binaries to upload to hosts.
type Binaries struct {
	// Dir contains one binary per architecture, named tombolo-linux-GOARCH. For this process's own architecture, the running
	// binary is the fallback.
	Dir string

	own    string // overrides the running binary in tests
	finder binaries.Finder
}

// binary is a tombolo binary for one architecture.
type binary binaries.Binary

// file returns the binary's path on the host.
func (b *binary) file(plat platform) string { return path.Join(plat.cache, b.Sum, "tombolo") }

// find returns the binary for a host's platform.
func (b *Binaries) find(plat platform) (*binary, error) {
	found, err := b.finder.Find(b.Dir, cmp.Or(b.own, binaries.Own), plat.arch)
	switch {
	case !errors.Is(err, binaries.ErrMissing):
		return (*binary)(found), err
	case b.Dir != "":
		return nil, fmt.Errorf("the host is linux/%s but this binary is linux/%s: install tombolo for linux/%s as %s (GOOS=linux GOARCH=%s make build)",
			plat.arch, runtime.GOARCH, plat.arch, filepath.Join(b.Dir, binaries.Name(plat.arch)), plat.arch)
	}
	return nil, fmt.Errorf("the host is linux/%s but this binary is linux/%s: set --host-ssh-binary-dir to a directory that contains tombolo for linux/%s as tombolo-linux-%s "+
		"(GOOS=linux GOARCH=%s make build)", plat.arch, runtime.GOARCH, plat.arch, plat.arch, plat.arch)
}
