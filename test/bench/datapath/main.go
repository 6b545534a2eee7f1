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
	"slices"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/test/bench/pods"
	"github.com/tombolo-dev/tombolo/test/bench/results"
	"github.com/tombolo-dev/tombolo/test/command"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// clientCommand is the subcommand with which this binary applies a load in a pod.
const clientCommand = "client"

type options struct {
	tombolo, chart, output, plot, input, profiles string
	groups                                        []string
	rounds                                        int
	duration                                      time.Duration
}

func main() { command.Run("datapath", run) }

func run(ctx context.Context, args []string, out io.Writer) error {
	switch {
	case len(args) == 1 && args[0] == pods.ServerCommand:
		return serve(ctx)
	case len(args) == 1 && args[0] == spinCommand:
		spin(ctx)
		return nil
	case len(args) == 4 && args[0] == clientCommand:
		return runClient(ctx, out, load(args[1]), args[2], args[3])
	}
	o, err := parseOptions(args)
	if err != nil {
		return err
	}
	var r report
	if o.input != "" {
		if err := r.load(o.input); err != nil {
			return err
		}
	} else {
		// The rows that precede a failure are still reported.
		if err = o.measure(ctx, &r); len(r.Rows) == 0 {
			return err
		}
		err = errors.Join(err, results.Save(o.output, &r))
	}
	return errors.Join(err, r.print(out), os.WriteFile(o.plot, []byte(r.svg()), 0o644))
}

func parseOptions(args []string) (*options, error) {
	var o options
	flags := flag.NewFlagSet("datapath", flag.ContinueOnError)
	flags.StringVar(&o.tombolo, "tombolo", "bin/tombolo", "the tombolo binary")
	flags.StringVar(&o.chart, "chart", "charts/tombolo", "the chart of the groups "+groupPool+" and "+groupBusy)
	rows := flags.String("rows", strings.Join(allGroups, ","), "comma-separated groups of rows to measure")
	flags.IntVar(&o.rounds, "rounds", 5, "number of times that each row is measured on each path")
	flags.DurationVar(&o.duration, "duration", 2*time.Second, "duration of one measurement, at most "+maxDuration.String())
	flags.StringVar(&o.output, "output", "bin/datapath.json", "file for all samples")
	flags.StringVar(&o.plot, "plot", "bin/datapath.svg", "file for the plot")
	flags.StringVar(&o.input, "input", "", "print and plot this file of an earlier run instead of measuring")
	flags.StringVar(&o.profiles, "profiles", "", "directory for perf profiles of the relays, taken in an extra round; needs an unstripped binary")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	o.groups = strings.Split(*rows, ",")
	for _, group := range o.groups {
		if !slices.Contains(allGroups, group) {
			return nil, fmt.Errorf("-rows: unknown group %q: must be one of %s", group, strings.Join(allGroups, ", "))
		}
	}
	switch {
	case flags.NArg() > 0:
		return nil, fmt.Errorf("unexpected argument %q: give only flags", flags.Arg(0))
	case o.rounds < 1:
		return nil, errors.New("-rounds must be at least 1")
	case o.duration <= 0 || o.duration > maxDuration:
		return nil, fmt.Errorf("-duration must be positive and at most %s", maxDuration)
	}
	// A missing directory would otherwise be noticed only after the run.
	return &o, errors.Join(os.MkdirAll(filepath.Dir(o.output), 0o755), os.MkdirAll(filepath.Dir(o.plot), 0o755))
}

func (o *options) measure(ctx context.Context, r *report) error {
	binary, err := filepath.Abs(o.tombolo)
	if err != nil {
		return err
	}
	if r.LoadBefore, err = results.LoadAverage(); err != nil {
		return err
	}
	for _, rig := range []struct {
		groups  []string
		measure func(context.Context, *testbed.Cluster, string, *report) error
	}{
		{[]string{groupFlow, groupRequests, groupConnections, groupTunnel, groupSite}, o.measureIdle},
		{[]string{groupPool}, o.measurePool},
		{[]string{groupBusy}, o.measureBusy},
	} {
		if !slices.ContainsFunc(o.groups, func(group string) bool { return slices.Contains(rig.groups, group) }) {
			continue
		}
		err := testbed.With(ctx, testbed.Options{Log: os.Stderr}, func(cluster *testbed.Cluster) error {
			return rig.measure(ctx, cluster, binary, r)
		})
		if err != nil {
			return err
		}
	}
	r.LoadAfter, err = results.LoadAverage()
	return err
}

func (o *options) measureIdle(ctx context.Context, cluster *testbed.Cluster, binary string, r *report) error {
	rig, err := startRig(ctx, cluster, binary, slices.Contains(o.groups, groupSite))
	if err != nil {
		return err
	}
	return o.measureRows(ctx, rig.comparisons(), r)
}

func (o *options) measurePool(ctx context.Context, cluster *testbed.Cluster, binary string, r *report) error {
	rig, err := startPoolRig(ctx, cluster, binary, o.chart)
	if err != nil {
		return err
	}
	return o.measureRows(ctx, rig.comparisons(), r)
}

func (o *options) measureBusy(ctx context.Context, cluster *testbed.Cluster, binary string, r *report) error {
	rig, err := startBusyRig(ctx, cluster, binary, o.chart)
	if err != nil {
		return err
	}
	if err := o.measureRows(ctx, rig.comparisons(), r); err != nil {
		return err
	}
	r.PeakRSS, err = peakRSS(ctx, cluster)
	return err
}

func (o *options) measureRows(ctx context.Context, comparisons []comparison, r *report) error {
	for _, c := range comparisons {
		if !slices.Contains(o.groups, c.group) {
			continue
		}
		fmt.Fprintf(os.Stderr, "measuring %s\n", c.name)
		rows, err := c.measure(ctx, o)
		if err != nil {
			return fmt.Errorf("measuring %s: %w", c.name, err)
		}
		r.Rows = append(r.Rows, rows...)
	}
	return nil
}
