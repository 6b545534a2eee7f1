// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hooks

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

const testContainer = "c0ffee"

// fakeProcess writes the /proc files of a process.
func fakeProcess(t *testing.T, dir string, parent, session int, group string, started time.Duration) {
	t.Helper()
	stat := fmt.Sprintf("%s (sh) S %d 1 %d 0 -1 4194560 0 0 0 0 0 0 0 0 20 0 1 0 %d", filepath.Base(dir), parent, session, started/clockTick) + strings.Repeat(" 0", 30) + "\n"
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{"stat": stat, "cgroup": "0::" + group + "\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestOnlyExternallyStartedProcessesCountAsExecs(t *testing.T) {
	r := &Runner{SystemRoot: t.TempDir()}
	proc := filepath.Join(r.SystemRoot, "proc")
	group, begun := "/system.slice/cri-containerd-"+testContainer+".scope", time.Hour
	fakeProcess(t, filepath.Join(proc, "10"), 1, 10, group, begun-time.Minute) // the container's init process
	fakeProcess(t, filepath.Join(proc, "11"), 10, 10, group, begun+time.Minute)
	fakeProcess(t, filepath.Join(proc, "12"), 1, 12, group, begun-time.Second)
	fakeProcess(t, filepath.Join(proc, "13"), 1, 13, "/elsewhere", begun+time.Second)
	if got, visible := r.execProcesses(testContainer, begun); len(got) > 0 || !visible {
		t.Errorf("%v are classified as execs, container seen: %t", got, visible)
	}
	fakeProcess(t, filepath.Join(proc, "14"), 1, 14, group, begun)
	fakeProcess(t, filepath.Join(proc, "16"), 10, 15, group, begun+time.Second) // its parent was killed
	if got, _ := r.execProcesses(testContainer, begun); !slices.Equal(slices.Sorted(slices.Values(got)), []int{14, 16}) {
		t.Errorf("%v are of commands, want 14 and 16", got)
	}
	if _, visible := r.execProcesses(strings.Repeat("e", 64), begun); visible {
		t.Error("a container without processes is seen")
	}
}

func FuzzRecord(f *testing.F) {
	for _, seed := range []string{"", "{", `{"endedAt":"2026-05-01T12:00:00Z","exitCode":7}`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if record := parseRecord(data); record.result() == nil {
			t.Error("a record without a result")
		}
	})
}
