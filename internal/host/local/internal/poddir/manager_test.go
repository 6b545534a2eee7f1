// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poddir

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

func TestBlockedPodDoesNotBlockOthers(t *testing.T) {
	var m Manager
	defer m.Lock("slow")()
	done := make(chan struct{})
	go func() {
		defer close(done)
		for i := range 1000 {
			m.Lock(types.UID(fmt.Sprint(i)))()
		}
	}()
	select {
	case <-done:
	case <-time.After(time.Minute):
		t.Fatal("another pod waits for the blocked one")
	}
}

func FuzzMountsBelow(f *testing.F) {
	f.Add("36 21 0:31 / /x rw shared:9 - tmpfs tmpfs rw\n")
	f.Add("36 21 0:31 / /x\\040 rw - tmpfs\n")
	f.Add("\n")
	system := f.TempDir()
	logs, root := f.TempDir(), f.TempDir()
	dirs, err := Open(root, logs, system)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { _ = dirs.Close() })
	path := filepath.Join(system, "proc/self/mountinfo")
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		mounts, err := dirs.MountsBelow("pods/x")
		for _, m := range mounts {
			point := m.Mountpoint
			if err != nil || !strings.HasPrefix(point+"/", dirs.RealRoot+"/pods/x/") {
				t.Errorf("%q is not below, %v", point, err)
			}
		}
	})
}
