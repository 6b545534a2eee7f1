// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/tombolo-dev/tombolo/test/command"
	"github.com/tombolo-dev/tombolo/test/demo/show"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

func main() {
	command.Run("demo", func(ctx context.Context, args []string, _ io.Writer) error { return run(ctx, args) })
}

func run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("demo", flag.ContinueOnError)
	state := flags.String("state-dir", filepath.Join(os.TempDir(), "tombolo-demo"), "directory for everything that the demo writes")
	binary := flags.String("tombolo", "bin/tombolo", "the tombolo binary")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if os.Geteuid() != 0 {
		return errors.New(`root is required: prefix the command with sudo env "PATH=$PATH"`)
	}
	switch flags.Arg(0) {
	case "up":
		return up(ctx, *state, *binary)
	case "down":
		return down(ctx, *state)
	default:
		return fmt.Errorf("the argument must be up or down, not %q", flags.Arg(0))
	}
}

// down removes a demo, also one whose process died in the middle.
func down(ctx context.Context, state string) error {
	if err := testbed.Clean(ctx, state, os.Stdout); err != nil {
		return err
	}
	return os.RemoveAll(state)
}

// up recreates the demo and runs it. If a step fails, the cluster stays for inspection until demo-down removes it.
func up(ctx context.Context, state, binary string) error {
	begin := time.Now()
	binary, err := filepath.Abs(binary)
	if err != nil {
		return err
	}
	if err := down(ctx, state); err != nil {
		return fmt.Errorf("removing an earlier demo: %w", err)
	}
	d, err := start(ctx, state, binary)
	if err != nil {
		return errors.Join(err, fmt.Errorf("logs are in %s; 'make demo-down' removes the rest", filepath.Join(state, "logs")))
	}
	if err := show.Run(ctx, d.setup()); err != nil {
		return errors.Join(err, fmt.Errorf("logs are in %s; 'make demo-down' removes the rest", d.cluster.LogDir()))
	}
	show.Heading(fmt.Sprintf("The demo took %.0f s", time.Since(begin).Seconds()))
	d.handOver()
	return nil
}
