// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/docs"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const repository = "../.."

// TestDemo runs the demo as the README describes it, and removes it.
func TestDemo(t *testing.T) {
	testbed.RequireE2E(t)
	blocks, err := docs.RunBy(repository, "TestDemo")
	if err != nil {
		t.Fatal(err)
	}
	if len(blocks) != 1 {
		t.Fatalf("the README has %d blocks for the demo", len(blocks))
	}
	dir := t.TempDir() // a user's own demo would be in the default directory
	t.Cleanup(func() {
		makes(context.WithoutCancel(t.Context()), t, dir, "make demo-down")
		if left, err := filepath.Glob(filepath.Join(dir, "*")); err != nil || len(left) > 0 {
			t.Errorf("the demo left %q, %v", left, err)
		}
	})
	var rest string
	for _, b := range blocks {
		rest += makes(t.Context(), t, dir, b.Text)
	}
	for _, want := range []string{
		"$ helm install", "Pending", "Joined as burst-0", "hello from node worker", "hello from node burst-0",
		"NotReady", "hello from node burst-0", "$ kubectl delete pod", "preStop: saved", "SIGTERM: exiting", "To use it, as root:\n\n",
	} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("the demo does not show %q at its place", want)
		}
	}
	suggested, _, _ := strings.Cut(rest, "\n\n")
	if !strings.Contains(makes(t.Context(), t, dir, suggested), nodeName) {
		t.Errorf("the suggested commands do not show the Node %s", nodeName)
	}
}

// makes runs a command in the repository, with a directory for its output files.
func makes(ctx context.Context, t *testing.T, dir, command string) string {
	t.Helper()
	cmd := exec.CommandContext(ctx, "bash", "-euc", command)
	cmd.Dir, cmd.Env = repository, append(os.Environ(), "TMPDIR="+dir)
	out, err := cmd.CombinedOutput()
	t.Logf("$ %s\n%s", command, out)
	if err != nil {
		t.Errorf("%s: %v", command, err)
	}
	return string(out)
}
