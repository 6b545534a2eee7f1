// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/tombolo-dev/tombolo/test/command"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

//go:embed pod.yaml
var podManifest []byte

//go:embed service.yaml
var serviceManifest []byte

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
	begin := time.Now()
	if err := testbed.Clean(ctx, state, os.Stdout); err != nil {
		return err
	}
	if err := os.RemoveAll(state); err != nil {
		return err
	}
	progress(begin, "removed the demo")
	return nil
}

// up recreates the demo and runs it. If a step fails, the cluster stays for inspection until demo-down removes it.
func up(ctx context.Context, state, binary string) error {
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
	if err := d.show(ctx); err != nil {
		return errors.Join(err, fmt.Errorf("logs are in %s; 'make demo-down' removes the rest", d.cluster.LogDir()))
	}
	d.handOver()
	return nil
}

func progress(begin time.Time, format string, args ...any) {
	fmt.Printf("demo: %s (%.1f s)\n", fmt.Sprintf(format, args...), time.Since(begin).Seconds())
}
