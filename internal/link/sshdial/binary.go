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

// pathOf returns the path of a binary on the host.
func (p platform) pathOf(bin *binaries.Binary) string { return path.Join(p.cache, bin.Sum, "tombolo") }

// findBinary returns the binary for a host's platform.
func (d *Dialer) findBinary(plat platform) (*binaries.Binary, error) {
	found, err := d.finder.Find(d.o.BinaryDir, cmp.Or(d.o.own, binaries.Own), plat.arch)
	switch {
	case !errors.Is(err, binaries.ErrMissing):
		return found, err
	case d.o.BinaryDir != "":
		return nil, fmt.Errorf("the host is linux/%s but this binary is linux/%s: install tombolo for linux/%s as %s (GOOS=linux GOARCH=%s make build)",
			plat.arch, runtime.GOARCH, plat.arch, filepath.Join(d.o.BinaryDir, binaries.Name(plat.arch)), plat.arch)
	}
	return nil, fmt.Errorf("the host is linux/%s but this binary is linux/%s: set --host-ssh-binary-dir to a directory that contains tombolo for linux/%s as tombolo-linux-%s "+
		"(GOOS=linux GOARCH=%s make build)", plat.arch, runtime.GOARCH, plat.arch, plat.arch, plat.arch)
}
