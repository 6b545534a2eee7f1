// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package show

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestLastStepWaitsForAllReplicas(t *testing.T) {
	// The replacement is missing, then unready, and then ready. This kubectl consumes one response per call.
	const kubectl = `#!/bin/sh
cd "$(dirname "$0")"
case $* in *jsonpath*) head -n 1 responses; tail -n +2 responses >rest; mv rest responses;; esac
`
	dir := t.TempDir()
	responses := filepath.Join(dir, "responses")
	err := errors.Join(os.WriteFile(filepath.Join(dir, "kubectl"), []byte(kubectl), 0o755),
		os.WriteFile(responses, []byte("True True True\nTrue False True True\nTrue True True True\n"), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	d := &demo{Command: exec.CommandContext, Env: []string{"PATH=" + dir + ":" + os.Getenv("PATH")}}
	ctx, cancel := context.WithTimeout(t.Context(), stepTimeout)
	defer cancel()
	steps := d.steps()
	if err := steps[len(steps)-1].run(ctx); err != nil {
		t.Fatal(err)
	}
	if rest, err := os.ReadFile(responses); err != nil || len(rest) > 0 {
		t.Errorf("the step returned before the responses %q: %v", rest, err)
	}
}

func TestCanceledCommandReportsTheCause(t *testing.T) {
	cause := errors.New("the step has not finished")
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(cause)
	if err := (Shell{Command: exec.CommandContext}).Run(ctx, "sleep 60"); !errors.Is(err, cause) {
		t.Errorf("got %v, want %v", err, cause)
	}
}
