// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package prebuilt

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/tombolo-dev/tombolo/tools/internal/debian"
)

// A source is a package with prebuilt programs.
type source struct {
	// name includes the pinned version, and names the package's directory in the cache.
	name string
	// dir is the directory of the programs in the package.
	dir string
	// tools are the alternative commands that can fetch the package.
	tools []string
	// unpack creates root with the package's files.
	unpack func(ctx context.Context, tool, root string, log io.Writer) error
}

// conda returns conda-forge packages of one version.
func conda(dir, version string, packages ...string) source {
	unpack := func(ctx context.Context, tool, root string, log io.Writer) error {
		args := []string{"create", "--yes", "--prefix", root, "--override-channels", "--channel", "conda-forge"}
		for _, name := range packages {
			args = append(args, name+"=="+version)
		}
		cmd := exec.CommandContext(ctx, tool, args...)
		// Removing Tombolo's cache must also remove the downloads.
		downloads := filepath.Join(filepath.Dir(root), "downloads")
		cmd.Env = append(os.Environ(), "CONDA_PKGS_DIRS="+downloads)
		cmd.Stdout = log
		cmd.Stderr = log
		return cmd.Run()
	}
	return source{name: packages[0] + "-" + version, dir: dir, tools: []string{"micromamba", "mamba", "conda"}, unpack: unpack}
}

// deb returns a package of the machine's distribution. Its pin is a list of version prefixes, because a security update removes the
// previous version from the archive.
func deb(dir, name string, series ...string) source {
	unpack := func(ctx context.Context, _, root string, log io.Writer) error {
		return debian.UnpackSeries(ctx, name, series, root, log)
	}
	version := strings.ReplaceAll(strings.Join(series, "x-")+"x", ":", "_")
	return source{name: name + "-" + version, dir: dir, tools: []string{"apt-get"}, unpack: unpack}
}

// withAlias gives a program of the package a second name, so that two versions of the program can be on one PATH.
func (s source) withAlias(program, alias string) source {
	unpack := s.unpack
	s.unpack = func(ctx context.Context, tool, root string, log io.Writer) error {
		if err := unpack(ctx, tool, root, log); err != nil {
			return err
		}
		return os.Symlink(program, filepath.Join(root, s.dir, alias))
	}
	return s
}

// findTool returns the first of the source's tools that is on the PATH.
func (s source) findTool() (string, error) {
	for _, tool := range s.tools {
		if _, err := exec.LookPath(tool); err == nil {
			return tool, nil
		}
	}
	return "", errors.New("the PATH has no " + strings.Join(s.tools, " or "))
}

// requirePrograms returns an error if dir lacks one of the programs.
func (s source) requirePrograms(dir string, programs []string) error {
	for _, program := range programs {
		if _, err := os.Stat(filepath.Join(dir, program)); err != nil {
			return fmt.Errorf("the package %s has no %s", s.name, program)
		}
	}
	return nil
}
