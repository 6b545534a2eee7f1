// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCheckDriverExitCodes(t *testing.T) {
	c, path := &commandPool{T: t}, filepath.Join(t.TempDir(), "driver")
	c.want(exitUsage, "expected one argument", "autoscale", "check-driver")
	c.want(exitUsage, "must be an executable file", "autoscale", "check-driver", path)
	noError(t, os.WriteFile(path, []byte("#!/bin/sh\necho no credentials >&2\nexit 1\n"), 0o755))
	c.want(exitUsage, "--driver-timeout 0s", "autoscale", "check-driver", path, "--driver-timeout=0")
	c.want(exitFindings, "stderr: no credentials\nSKIP  create succeeds", "autoscale", "check-driver", path)
	noError(t, os.WriteFile(path, []byte(`#!/bin/sh
mkdir -p "$0.$TOMBOLO_POOL" && cd "$0.$TOMBOLO_POOL" || exit
case $1 in create) touch "$2" ;; delete) rm -f "$2" ;; list) ls ;; esac
`), 0o755))
	c.want(exitSuccess, "starts a real machine", "autoscale", "check-driver", path)
}
