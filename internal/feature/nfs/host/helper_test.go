// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestErrorForAnUnreachableServerNamesTheRemedy(t *testing.T) {
	for _, tc := range []struct {
		script  string
		timeout time.Duration
		remedy  bool
	}{
		{"exec sleep 60", time.Millisecond, true},
		{"echo mount.nfs: Connection timed out; exit 32", time.Minute, true},
		{"echo mount.nfs: No route to host; exit 32", time.Minute, true},
		{"echo mount.nfs: access denied by server; exit 32", time.Minute, false},
	} {
		helper := filepath.Join(t.TempDir(), helperName)
		if err := os.WriteFile(helper, []byte("#!/bin/sh\n"+tc.script), 0o700); err != nil {
			t.Fatal(err)
		}
		err := runHelper(t.Context(), helper, share{server: "nas", path: "/"}, "/target", tc.timeout)
		if err == nil || strings.Contains(err.Error(), "Service without a selector") != tc.remedy {
			t.Errorf("the helper %q gives %v", tc.script, err)
		}
	}
}
