// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	hostservice "github.com/tombolo-dev/tombolo/internal/hostd/service"
)

func TestForwardingIsDisabledOnlyIfNothingElseNeedsIt(t *testing.T) {
	for _, tt := range []struct {
		name            string
		wasOff, wantOff bool
		interfaces      []string
	}{
		{"enabled for the pods", true, true, []string{"lo", "eth0"}},
		{"enabled before", false, false, []string{"lo", "eth0"}},
		{"another interface", true, false, []string{"lo", "eth0", "docker0"}},
		{"unknown interfaces", true, false, nil},
	} {
		i := &Installer{System: hostservice.System{Root: t.TempDir()}, Out: io.Discard, record: &Record{ForwardingWasOff: tt.wasOff}}
		files := []string{forwardingSysctl}
		for _, name := range tt.interfaces {
			files = append(files, "/sys/class/net/"+name+"/ifindex")
		}
		for _, file := range files {
			if err := os.MkdirAll(filepath.Dir(i.path(file)), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(i.path(file), []byte("1\n"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if i.restoreForwarding(); i.forwardingIsOff() != tt.wantOff {
			t.Errorf("%s: forwarding is off: %t, want %t", tt.name, !tt.wantOff, tt.wantOff)
		}
	}
}
