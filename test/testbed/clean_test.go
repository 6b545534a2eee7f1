// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestTestbedIsAbandonedOnlyWithoutItsOwnerAndItsEtcd(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	running, err := record("etcd", os.Getpid())
	if err != nil {
		t.Fatal(err)
	}
	exited := running
	exited.Start--
	dir := func(name string) string { return filepath.Join(os.TempDir(), tempPrefix+name) }
	for name, s := range map[string]state{
		"kubeadm":        {Owner: running},
		"detached":       {Owner: exited, Processes: []recorded{running}},
		"killed":         {Owner: exited, Processes: []recorded{exited}},
		"killed-kubeadm": {Owner: exited},
	} {
		s.ID = newID()
		if err := os.Mkdir(dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if _, err := createStore(dir(name), s); err != nil {
			t.Fatal(err)
		}
	}
	want := []string{dir("killed"), dir("killed-kubeadm")}
	if got, err := Abandoned(); err != nil || !slices.Equal(got, want) {
		t.Errorf("abandoned testbeds: %v, %v, want %v", got, err, want)
	}
}
