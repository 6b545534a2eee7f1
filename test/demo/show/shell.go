// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package show

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// Heading prints the title of a step.
func Heading(text string) { fmt.Printf("\n== %s\n", text) }

// Prompt prints a command of the cluster's administrator.
func Prompt(line string) { fmt.Printf("\n$ %s\n", line) }

// A Shell runs the commands of the cluster's administrator.
type Shell struct {
	// Command creates a process, as exec.CommandContext does.
	Command func(ctx context.Context, name string, args ...string) *exec.Cmd
	// Env overrides variables of that process.
	Env []string
}

func (s Shell) command(ctx context.Context, line string) *exec.Cmd {
	cmd := s.Command(ctx, "sh", "-c", line)
	cmd.WaitDelay = time.Second // the children of a killed shell keep its output open
	// Helm's variables could select another cluster.
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(variable string) bool { return strings.HasPrefix(variable, "HELM_") })
	cmd.Env = append(cmd.Env, s.Env...)
	return cmd
}

// Run prints and runs shell commands.
func (s Shell) Run(ctx context.Context, lines ...string) error {
	for _, line := range lines {
		Prompt(line)
		cmd := s.command(ctx, line)
		cmd.Stdout = os.Stdout
		cmd.Stderr = os.Stderr
		if err := cmd.Run(); err != nil {
			// The cause of a cancellation explains more than "signal: killed".
			return fmt.Errorf("running %s: %w", line, cmp.Or(context.Cause(ctx), err))
		}
	}
	return nil
}

// Output silently runs a shell command, and returns its standard output.
func (s Shell) Output(ctx context.Context, line string) (string, error) {
	var diagnostics strings.Builder
	cmd := s.command(ctx, line)
	cmd.Stderr = &diagnostics
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("running %s: %w: %s", line, cmp.Or(context.Cause(ctx), err), strings.TrimSpace(diagnostics.String()))
	}
	return string(out), nil
}

// Await silently repeats a shell command until it succeeds with all the wanted texts in its output, and returns that output.
func (s Shell) Await(ctx context.Context, line string, wanted ...string) (string, error) {
	var stdout, stderr string
	err := wait.PollUntilContextCancel(ctx, time.Second/2, true, func(ctx context.Context) (bool, error) {
		var diagnostics strings.Builder
		cmd := s.command(ctx, line)
		cmd.Stderr = &diagnostics
		out, err := cmd.Output()
		if ctx.Err() != nil {
			return false, ctx.Err()
		}
		stdout = string(out)
		stderr = diagnostics.String()
		missing := func(text string) bool { return !strings.Contains(stdout, text) }
		return err == nil && !slices.ContainsFunc(wanted, missing), nil
	})
	if err != nil {
		return "", fmt.Errorf("waiting for %s to print %q: %w; its last output was:\n%s%s", line, wanted, err, stdout, stderr)
	}
	return stdout, nil
}

// RunUntil is like Await, but prints the command and its last output.
func (s Shell) RunUntil(ctx context.Context, line string, wanted ...string) error {
	Prompt(line)
	out, err := s.Await(ctx, line, wanted...)
	fmt.Print(out)
	return err
}
