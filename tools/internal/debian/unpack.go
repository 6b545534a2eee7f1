// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package debian

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// A server is a package whose installation would enable a system service.
type server struct {
	// programs are paths in the package.
	programs []string
	// needs are the packages that the programs need at run time. They have no services.
	needs []string
	// helpers maps a helper binary that only some versions have to the argument prefix that relocates it.
	helpers map[string]string
}

func servers() map[string]server {
	return map[string]server{
		"openssh-server": {
			programs: []string{"usr/sbin/sshd"},
			needs:    []string{"libwrap0", "openssh-client"},
			helpers: map[string]string{
				"usr/lib/openssh/sshd-session": "-oSshdSessionPath=",
				"usr/lib/openssh/sshd-auth":    "-oSshdAuthPath=",
			},
		},
		"docker-registry": {programs: []string{"usr/bin/docker-registry"}},
		"haproxy":         {programs: []string{"usr/sbin/haproxy"}, needs: []string{"liblua5.3-0", "libopentracing-c-wrapper0"}},
		"nginx":           {programs: []string{"usr/sbin/nginx"}}, // apt and grep depend on its libraries
		"prometheus":      {programs: []string{"usr/bin/prometheus", "usr/bin/promtool"}},

		"prometheus-node-exporter": {programs: []string{"usr/bin/prometheus-node-exporter"}},
	}
}

// Provide makes packages usable without enabling a service. It unpacks servers below cache and writes a launcher for each of their
// programs to bin, and it installs the other packages with Ensure. Without apt-get, a launcher runs the machine's own program.
func Provide(ctx context.Context, packages []string, cache, bin string, out io.Writer) error {
	var install, unpack []string
	for _, name := range packages {
		if s, ok := servers()[name]; ok {
			install, unpack = append(install, s.needs...), append(unpack, name)
		} else {
			install = append(install, name)
		}
	}
	if err := Ensure(ctx, install, out); err != nil {
		return err
	}
	for _, name := range unpack {
		root := "/"
		if _, err := exec.LookPath("apt-get"); err == nil {
			root = filepath.Join(cache, "debian", name)
			download := func(dir string) error { return aptGet(ctx, dir, out, "download", name) }
			if err := unpackOnce(ctx, root, out, download); err != nil {
				return fmt.Errorf("unpacking the package %s: %w", name, err)
			}
		}
		if err := servers()[name].writeLaunchers(root, bin); err != nil {
			return fmt.Errorf("providing what Debian calls %s: %w", name, err)
		}
	}
	return nil
}

// unpackOnce extracts the package that download saves in dir into root, unless root exists. No script of the package runs.
func unpackOnce(ctx context.Context, root string, out io.Writer, download func(dir string) error) error {
	if _, err := os.Stat(root); err == nil {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(root), 0o755); err != nil {
		return err
	}
	work, err := os.MkdirTemp(filepath.Dir(root), ".unpack-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	fmt.Fprintf(out, "unpacking system package: %s\n", filepath.Base(root))
	if download(work) != nil {
		// The package lists may be missing or stale. An update also fails for an unrelated repository, so only the download decides.
		if err := update(ctx, out); err != nil {
			fmt.Fprintf(out, "updating the package lists: %v\n", err)
		}
		if err := download(work); err != nil {
			return err
		}
	}
	extract := exec.CommandContext(ctx, "sh", "-c", "dpkg-deb --extract ./*.deb root")
	extract.Dir, extract.Stdout, extract.Stderr = work, out, out
	if err := extract.Run(); err != nil {
		return err
	}
	if err := os.Rename(filepath.Join(work, "root"), root); !errors.Is(err, os.ErrExist) { // another process may have been faster
		return err
	}
	return nil
}

// writeLaunchers writes scripts instead of symlinks, because sshd needs its absolute path and the paths of its helpers.
func (s server) writeLaunchers(root, bin string) error {
	if err := os.MkdirAll(bin, 0o755); err != nil {
		return err
	}
	for _, program := range s.programs {
		if _, err := os.Stat(filepath.Join(root, program)); err != nil {
			return err
		}
		words := []string{"exec", quote(filepath.Join(root, program))}
		for helper, prefix := range s.helpers {
			if _, err := os.Stat(filepath.Join(root, helper)); err == nil {
				words = append(words, quote(prefix+filepath.Join(root, helper)))
			}
		}
		// The rename keeps a launcher whole for a test that is starting it.
		launcher := filepath.Join(bin, filepath.Base(program))
		temporary := fmt.Sprintf("%s.%d", launcher, os.Getpid())
		if err := os.WriteFile(temporary, []byte("#!/bin/sh\n"+strings.Join(words, " ")+" \"$@\"\n"), 0o755); err != nil {
			return err
		}
		if err := os.Rename(temporary, launcher); err != nil {
			return err
		}
	}
	return nil
}

func quote(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }
