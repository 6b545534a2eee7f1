// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/tombolo-dev/tombolo/test/command"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

type options struct {
	seed           uint64
	duration       time.Duration
	sabotage, hold bool
}

func main() { command.Run("soak", soak) }

func soak(ctx context.Context, args []string, out io.Writer) error {
	var o options
	flags := flag.NewFlagSet("soak", flag.ContinueOnError)
	flags.Uint64Var(&o.seed, "seed", 1, "determines the faults and their times")
	flags.DurationVar(&o.duration, "duration", 20*time.Minute, "how long faults are injected")
	flags.BoolVar(&o.sabotage, "sabotage", false, "break each check on purpose instead of injecting faults, and succeed only if each one fails")
	flags.BoolVar(&o.hold, "hold", false, "keep the testbed after a failure until an interrupt")
	if err := flags.Parse(args); err != nil {
		return err
	}
	err := testbed.With(ctx, testbed.Options{}, func(cluster *testbed.Cluster) error {
		timeline, err := os.Create(filepath.Join(cluster.LogDir(), "timeline.txt"))
		if err != nil {
			return err
		}
		defer timeline.Close()
		report := newReport(io.MultiWriter(out, timeline))
		report.logf("seed %d, logs in %s", o.seed, cluster.LogDir())
		return (&run{options: o, cluster: cluster, client: cluster.Client(), report: report}).execute(ctx)
	})
	if err != nil {
		return fmt.Errorf("%w\nrepeat with: make soak SEED=%d DURATION=%s", err, o.seed, o.duration)
	}
	return nil
}
