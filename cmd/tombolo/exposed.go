// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"log/slog"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/link/pki"
)

// warnExposed prints a warning for each of the key files and directories that all users of this machine can access.
func (p *process) warnExposed(paths ...string) {
	for _, exposure := range pki.Exposed(paths...) {
		_, _ = fmt.Fprintf(p.stderr, "Warning: %s\n", exposure) // a failed warning must not fail the command
	}
}

// logExposed logs a warning for each of the key files and directories that all users of this machine can access.
func logExposed(logger *slog.Logger, paths ...string) {
	for _, exposure := range pki.Exposed(paths...) {
		logger.Warn("Private key has insecure permissions", "reason", exposure.What, "remedy", exposure.Remedy)
	}
}

// keys returns the paths of the files and directories that hold the node's private keys.
func (o *nodeOptions) keys() []string {
	paths := []string{o.hostFiles.KeyFile, o.keyFile, o.ssh.keyFile, o.kubeconfig, o.identity.bootstrapKubeconfig}
	if dir := o.identity.certDir; dir != "" {
		paths = append(paths, filepath.Join(dir, "client-current.pem"), filepath.Join(dir, "serving-current.pem"))
	}
	return append(paths, keysOfJoinDir(o.join.dir)...)
}

// keysOfJoinDir returns the join directory and the keys in it, or nil if dir is empty.
func keysOfJoinDir(dir string) []string {
	if dir == "" {
		return nil
	}
	return append(pki.KeysIn(dir), dir)
}
