// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

func heading(text string) { fmt.Printf("\n== %s\n", text) }

func prompt(line string) { fmt.Printf("\n$ %s\n", line) }

// path lists the directories of kubectl, helm and Tombolo's binaries.
func (d *demo) path() string { return d.cluster.Bin() + ":" + filepath.Dir(d.binary) }

// command returns a shell command of the cluster's administrator, which writes nothing to the user's home directory.
func (d *demo) command(ctx context.Context, line string) *exec.Cmd {
	cmd := d.cluster.Command(ctx, "sh", "-c", line)
	cmd.WaitDelay = time.Second // the children of a killed shell keep its output open
	// Helm's variables could select another cluster.
	cmd.Env = slices.DeleteFunc(cmd.Env, func(variable string) bool { return strings.HasPrefix(variable, "HELM_") })
	cmd.Env = append(cmd.Env,
		"KUBECONFIG="+d.cluster.Kubeconfig(),
		"PATH="+d.path()+":"+os.Getenv("PATH"),
		"HOME="+filepath.Join(d.cluster.StateDir(), "home"))
	return cmd
}

// run prints and runs shell commands.
func (d *demo) run(ctx context.Context, lines ...string) error {
	for _, line := range lines {
		prompt(line)
		cmd := d.command(ctx, line)
		cmd.Stdout = os.Stdout
		cmd.Stderr = os.Stderr
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("running %s: %w", line, err)
		}
	}
	return nil
}

// await silently repeats a shell command until it succeeds with all the wanted texts in its output, and returns that output.
func (d *demo) await(ctx context.Context, line string, wanted ...string) (string, error) {
	var stdout, stderr string
	err := wait.PollUntilContextCancel(ctx, time.Second/2, true, func(ctx context.Context) (bool, error) {
		var diagnostics strings.Builder
		cmd := d.command(ctx, line)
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

// runUntil is like await, but prints the command and its last output.
func (d *demo) runUntil(ctx context.Context, line string, wanted ...string) error {
	prompt(line)
	out, err := d.await(ctx, line, wanted...)
	fmt.Print(out)
	return err
}
