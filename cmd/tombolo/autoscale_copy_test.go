// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestCopyBinaryCompletesAnInterruptedCopy(t *testing.T) {
	c, path := &commandPool{T: t}, filepath.Join(t.TempDir(), "tombolo")
	c.want(exitUsage, "expected one argument", "autoscale", "copy-binary")
	c.want(exitFailure, "no such file or directory", "autoscale", "copy-binary", filepath.Join(path, "below"))
	c.want(exitSuccess, "", "autoscale", "copy-binary", path)
	noError(t, os.Truncate(path, 1))
	c.want(exitSuccess, "", "autoscale", "copy-binary", path)
	if _, err := exec.LookPath(path); err != nil {
		t.Error(err)
	}
	own, err := os.Stat("/proc/self/exe")
	noError(t, err)
	copied, err := os.Stat(path)
	noError(t, err)
	if copied.Size() != own.Size() {
		t.Errorf("the copy has %d of %d bytes", copied.Size(), own.Size())
	}
}
