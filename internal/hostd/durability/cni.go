// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package durability

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/util/atomicfile"
)

// cniResultsDir is libcni's cache, which containerd cannot move. Its files are named NETWORK-SANDBOX-INTERFACE.
const cniResultsDir = "/var/lib/cni/results"

// tearDown makes a call that tears down a sandbox's network, and repeats it if the sandbox had a damaged CNI result.
func (g *Guard) tearDown(ctx context.Context, sandbox string, call func(context.Context) error) error {
	err := call(ctx)
	if err == nil {
		return nil
	}
	damaged := damagedResults(g.cniResultsDir, sandbox)
	if len(damaged) == 0 {
		return err
	}
	status, statusErr := g.containerd.cri.SandboxStatus(ctx, sandbox)
	if statusErr != nil || !isOurs(status.GetLabels()) {
		return err
	}
	for _, path := range damaged {
		if err := os.Remove(path); err != nil {
			g.opts.Logger.Warn("Failed to remove a damaged CNI result", "error", err)
			continue
		}
		g.opts.Logger.Info("Removed a damaged CNI result", "file", path)
	}
	return call(ctx)
}

// syncResults makes the removal of stopped sandboxes' results durable. It must precede the removal of a sandbox, which containerd syncs:
// a power cut would otherwise bring back a result that nothing removes.
func (g *Guard) syncResults() {
	if err := g.syncDir(g.cniResultsDir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		g.opts.Logger.Debug("Failed to sync the CNI results", "error", err)
	}
}

func syncDir(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	return atomicfile.SyncDir(root, ".")
}

// damagedResults returns the paths of a sandbox's results that are not JSON.
func damagedResults(dir, sandbox string) []string {
	entries, _ := os.ReadDir(dir) // the caller reports containerd's error
	var paths []string
	for _, entry := range entries {
		if !strings.Contains(entry.Name(), "-"+sandbox+"-") {
			continue
		}
		path := filepath.Join(dir, entry.Name())
		if content, err := os.ReadFile(path); err == nil && !json.Valid(content) {
			paths = append(paths, path)
		}
	}
	return paths
}
