// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/tombolo-dev/tombolo/test/images"
)

// requiredBinaries are the parts that a testbed needs in its bin directory.
func requiredBinaries(set images.Set) []string {
	required := []string{
		"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl", "containerd", "containerd-shim-runc-v2",
		"ctr", "runc", "bridge", "host-local", "loopback", "portmap",
	}
	if set == images.MinimalSet {
		return required
	}
	return append(required, "crictl", "bandwidth", "pause", "agnhost")
}

// FindBin returns what [Cluster.Bin] returns with the default options.
func FindBin(ctx context.Context) (string, error) { return findBin(ctx, "", images.StandardSet) }

// findBin returns the directory of the binaries and checks that it has all of them, because a binary from elsewhere on the PATH would have
// an unknown version.
func findBin(ctx context.Context, bin string, set images.Set) (string, error) {
	if bin == "" {
		if found, err := exec.LookPath("kube-apiserver"); err == nil {
			bin = filepath.Dir(found)
		} else if bin, err = runPartsBuilder(ctx); err != nil {
			return "", err
		}
	}
	var missing []string
	for _, name := range requiredBinaries(set) {
		if !exists(filepath.Join(bin, name)) {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		return "", fmt.Errorf("directory %s lacks %s: run go run -C tools ./cmd/parts build testbed", bin, strings.Join(missing, ", "))
	}
	return bin, nil
}

// runPartsBuilder runs the parts builder of the repository that contains the working directory.
func runPartsBuilder(ctx context.Context) (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", fmt.Errorf("finding the parts: %w", err)
	}
	for !exists(filepath.Join(dir, "tools", "cmd", "parts")) {
		if dir == filepath.Dir(dir) {
			return "", errors.New("finding the parts: kube-apiserver is not on the PATH and this is not the repository")
		}
		dir = filepath.Dir(dir)
	}
	out, err := exec.CommandContext(ctx, "go", "run", "-C", filepath.Join(dir, "tools"), "./cmd/parts", "bin").Output()
	if err != nil {
		return "", fmt.Errorf("finding the parts: running tools/cmd/parts: %w", err)
	}
	return strings.TrimSpace(string(out)), nil
}

// CacheDir returns the cache directory of tools/cmd/parts, which also holds the assembled images.
func CacheDir() (string, error) {
	if dir := os.Getenv("TOMBOLO_CACHE"); dir != "" {
		return dir, nil
	}
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("finding a cache directory: %w; set TOMBOLO_CACHE", err)
	}
	return filepath.Join(dir, "tombolo"), nil
}
