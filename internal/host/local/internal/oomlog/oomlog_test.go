// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package oomlog

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/tombolo-dev/tombolo/internal/host"
)

func TestOnlyNewGlobalOOMKillsAreReported(t *testing.T) {
	log, err := os.Create(filepath.Join(t.TempDir(), "kmsg"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	r := &Reader{Path: log.Name(), Logger: slog.New(slog.DiscardHandler)}
	defer r.Close()
	var want []host.OOMKill
	for _, tc := range []struct {
		record string
		kills  []host.OOMKill
	}{
		{"4,10,5,-;stress invoked oom-killer: gfp_mask=0x140cca\n SUBSYSTEM=none\n", nil},
		{"3,11,6,-;Memory cgroup out of memory: Killed process 7 (limited) total-vm:4kB\n", nil},
		{"3,12,7,-;Out of memory: Killed process 41 (a (b)) total-vm:4kB, anon-rss:0kB\n", []host.OOMKill{{Sequence: 12, PID: 41, Process: "a (b)"}}},
		{"3,13,8,-,caller=T1;Out of memory (oom_kill_allocating_task): Killed process 42 (c) total-vm:4kB\n", []host.OOMKill{{Sequence: 13, PID: 42, Process: "c"}}},
		{"3,14,9,-;Out of memory: Kill process 43 (old) score 900 or sacrifice child\n", []host.OOMKill{{Sequence: 14, PID: 43, Process: "old"}}},
	} {
		if _, err := log.WriteString(tc.record); err != nil {
			t.Fatal(err)
		}
		want = append(want, tc.kills...)
		if got := r.Kills(); !slices.Equal(got, want) {
			t.Errorf("after %q: got %v, want %v", tc.record, got, want)
		}
	}
}
