// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostd

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/internal/host/local"
	"github.com/tombolo-dev/tombolo/internal/host/policy"
)

// DefaultPolicyFile is the host policy of a machine that names no other file.
const DefaultPolicyFile = "/etc/tombolo/policy.yaml"

// FindPolicy returns chosen or, if that is empty, the DefaultPolicyFile below systemRoot. It returns "" only if that file certainly does
// not exist, so that a broken symlink or a denied access fails in LoadPolicy and does not lift the restrictions.
func FindPolicy(systemRoot, chosen string) string {
	file := filepath.Join(systemRoot, DefaultPolicyFile)
	if isAbsent(file) {
		return chosen
	}
	return cmp.Or(chosen, file)
}

// isAbsent is false for a path that is, or leads through, a broken symlink.
func isAbsent(path string) bool {
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		return false
	}
	dir := filepath.Dir(path)
	_, err := os.Stat(dir)
	return err == nil || isAbsent(dir)
}

// LoadPolicy loads a HostPolicy file for a stack with these options.
func (o *Options) LoadPolicy(file string) (*policy.Policy, error) {
	dirs := policy.Dirs{Pods: filepath.Join(o.RootDir, local.PodsDir), Logs: o.PodLogsDir}
	if o.Settings.Plugins {
		dirs.Kubelet = filepath.Clean(o.RootDir)
	}
	return policy.Load(file, dirs)
}
