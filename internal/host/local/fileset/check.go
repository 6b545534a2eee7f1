// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fileset

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
	"syscall"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// The kernel's NAME_MAX and PATH_MAX.
const (
	maxElement = 255
	maxPath    = 4096
)

// Check returns an InvalidArgument error unless name is a valid file path: non-empty, relative, within the kernel's length limits,
// without ".." elements, and not starting with "..", the prefix reserved for the writer's own entries.
func Check(name string) error {
	clean := path.Clean(name)
	problem := ""
	switch {
	case name == "" || clean == ".":
		problem = "must not be empty"
	case strings.ContainsRune(name, 0):
		problem = "must not contain NUL"
	case path.IsAbs(name):
		problem = "must be relative"
	case len(name) > maxPath:
		problem = fmt.Sprintf("must not be longer than %d bytes", maxPath)
	case strings.HasPrefix(clean, ownPrefix):
		problem = "must not start with '..'"
	}
	for element := range strings.SplitSeq(name, "/") {
		switch {
		case element == "..":
			problem = "must not contain '..'"
		case len(element) > maxElement:
			problem = fmt.Sprintf("must not have an element longer than %d bytes", maxElement)
		}
	}
	if problem != "" {
		return fmt.Errorf("file path %q %s: %w", name, problem, errdefs.ErrInvalidArgument)
	}
	return nil
}

// index validates the files and keys them by clean path. It rejects duplicates and a path that is both a file and a directory.
func index(files []host.File) (map[string]host.File, error) {
	out := make(map[string]host.File, len(files))
	for _, f := range files {
		if err := Check(f.Path); err != nil {
			return nil, err
		}
		clean := path.Clean(f.Path)
		if _, twice := out[clean]; twice {
			return nil, fmt.Errorf("duplicate file path %q: %w", clean, errdefs.ErrInvalidArgument)
		}
		out[clean] = f
	}
	for name := range out {
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			if _, both := out[dir]; both {
				return nil, fmt.Errorf("path %q is both a file and a directory: %w", dir, errdefs.ErrInvalidArgument)
			}
		}
	}
	return out, nil
}

func owner(info fs.FileInfo) (uid, gid int) {
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(st.Uid), int(st.Gid)
	}
	return Keep, Keep
}
