// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package images

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
)

// WithGlibc returns an image with busybox, this machine's bash and glibc, and the given files. It runs the programs of Debian and
// conda-forge that need no other system library.
func WithGlibc(ctx context.Context, cache, name string, files ...File) (Image, error) {
	programs, done, err := findPrograms(ctx, MinimalSet, "", cache)
	if err != nil {
		return Image{}, err
	}
	defer done()
	layer, err := withProgram(ctx, files, File{Path: "/bin/bash", Source: "/bin/bash"})
	if err != nil {
		return Image{}, err
	}
	libc := slices.IndexFunc(layer, func(f File) bool { return filepath.Base(f.Path) == "libc.so.6" })
	if libc < 0 {
		return Image{}, errors.New("finding glibc: /bin/bash does not link to it")
	}
	for _, library := range []string{"libdl.so.2", "libm.so.6", "libpthread.so.0", "libresolv.so.2", "librt.so.1", "libutil.so.1"} {
		path := filepath.Join(filepath.Dir(layer[libc].Path), library)
		layer = append(layer, File{Path: path, Source: path})
	}
	return Image{Names: []string{name}, Layers: []Layer{userland(programs), layer}, Settings: Settings{Env: []string{defaultPath}}}, nil
}
