// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/containerd/errdefs"
)

func TestHelperFailuresAreTheVolumesAndNameTheShare(t *testing.T) {
	for _, tc := range []struct {
		script  string
		timeout time.Duration
		want    string
	}{
		{`printf 'access denied\nfor %s\n' "$1" >&2; exit 32`, time.Hour, "mounting nas:/a b failed: exit status 32: access denied for nas:/a b"},
		{"exec sleep 1d", time.Millisecond, "mounting nas:/a b timed out after 1ms"},
	} {
		helper := filepath.Join(t.TempDir(), helperName)
		if err := os.WriteFile(helper, []byte("#!/bin/sh\n"+tc.script), 0o755); err != nil {
			t.Fatal(err)
		}
		err := runHelper(t.Context(), helper, share{server: "nas", path: "/a b"}, "/target", tc.timeout)
		// The engine would take DeadlineExceeded for an unreachable host, and record no event.
		if !errdefs.IsFailedPrecondition(err) || errdefs.IsDeadlineExceeded(err) || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("got %v, want %q", err, tc.want)
		}
	}
}
