// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/test/command"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The other targets are named as kinds of package nodes.
const (
	// targetCRI is the target that is no node.
	targetCRI = "cri"
	// targetWAN is nodes.TomboloTLS across an emulated WAN with wanRoundTrip.
	targetWAN = "tombolo-wan"
	// targetFar is the same with farRoundTrip.
	targetFar = "tombolo-far"
)

const (
	wanRoundTrip = 50 * time.Millisecond
	farRoundTrip = 150 * time.Millisecond
)

// distantTargets has the round-trip time of each target that is across an emulated WAN.
var distantTargets = map[string]time.Duration{targetWAN: wanRoundTrip, targetFar: farRoundTrip}

type options struct {
	plan      plan
	rounds    int
	workloads int
	targets   []string
	tombolo   string
	output    string
	plot      string
	input     string

	profiles   string
	sandboxes  int
	kubeletAPI bool
}

func main() { command.Run("bench", run) }

func parseFlags(args []string) (*options, error) {
	o := &options{}
	flags := flag.NewFlagSet("bench", flag.ContinueOnError)
	flags.IntVar(&o.rounds, "rounds", 3, "number of times everything is measured, all targets in turn each time")
	flags.IntVar(&o.plan.singles, "singles", 10, "number of pods started and removed one by one in a round")
	flags.IntVar(&o.workloads, "workloads", 9, "number of typical pods, and of pods of a Job, that each target runs after the rounds; needs the target kubelet")
	flags.DurationVar(&o.plan.idle, "idle", 30*time.Second, "time to be idle with the pods of the last burst")
	bursts := flags.String("bursts", "30,100", "numbers of pods started at once, at most 110")
	all := strings.Join([]string{targetCRI, string(nodes.Kubelet), string(nodes.TomboloUnix), string(nodes.TomboloTLS), targetWAN, targetFar}, ",")
	targets := flags.String("targets", all, "targets to measure; results are compared with the first")
	flags.IntVar(&o.sandboxes, "sandboxes", 0, "instead of the rounds, start this many sandboxes with the bridge CNI plugin and with the built-in one")
	flags.BoolVar(&o.kubeletAPI, "kubelet-api", false, "instead of the lifecycle, measure exec, port-forward, logs, and the scrapes with the pods of -bursts")
	flags.StringVar(&o.tombolo, "tombolo", "bin/tombolo", "the tombolo binary")
	flags.StringVar(&o.output, "output", filepath.Join(os.TempDir(), "tombolo-bench.json"), "file for all samples")
	flags.StringVar(&o.plot, "plot", filepath.Join(os.TempDir(), "tombolo-bench.svg"), "file for the SVG plot")
	flags.StringVar(&o.input, "input", "", "instead of measuring, print and plot the samples in this file, the -output of an earlier run")
	flags.StringVar(&o.profiles, "profiles", "", "directory for CPU and heap profiles of each node's rounds; needs perf and an unstripped -tombolo")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	o.targets = strings.Split(*targets, ",")
	known := strings.Split(all, ",")
	for i, name := range o.targets {
		if !slices.Contains(known, name) || slices.Contains(o.targets[:i], name) {
			return nil, fmt.Errorf("-targets %q: name some of %s, each once", *targets, all)
		}
	}
	for text := range strings.SplitSeq(*bursts, ",") {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > 110 {
			return nil, fmt.Errorf("-bursts %q: give numbers from 1 to 110 separated by commas", *bursts)
		}
		o.plan.bursts = append(o.plan.bursts, n)
	}
	if o.workloads < 0 {
		return nil, fmt.Errorf("-workloads %d: give at least 0", o.workloads)
	}
	if o.rounds < 1 {
		return nil, fmt.Errorf("-rounds %d: give at least 1", o.rounds)
	}
	var err error
	o.tombolo, err = filepath.Abs(o.tombolo)
	return o, err
}

func run(ctx context.Context, args []string, out io.Writer) (err error) {
	o, err := parseFlags(args)
	if err != nil {
		return err
	}
	if o.input != "" {
		return o.replot(out)
	}
	dir, err := os.MkdirTemp("", "tombolo-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	audit, err := newAuditLog(dir)
	if err != nil {
		return err
	}
	done, err := testbed.AllowManyContainers()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, done()) }()
	cluster, err := testbed.Start(ctx, testbed.Options{Log: out, APIServerFlags: audit.flags()})
	if err != nil {
		return err
	}
	defer func() {
		stopped := cluster.Stop(context.WithoutCancel(ctx))
		if err != nil {
			err = errors.Join(fmt.Errorf("%w; logs are in %s", err, cluster.LogDir()), stopped)
			return
		}
		err = errors.Join(stopped, os.RemoveAll(cluster.StateDir()))
	}()
	if o.sandboxes > 0 {
		return o.compareSandboxes(ctx, cluster, out)
	}
	targets, err := o.start(ctx, cluster, audit, dir)
	defer func() { err = errors.Join(err, closePaths(targets)) }()
	if err != nil {
		return err
	}
	if o.kubeletAPI {
		return o.compareKubeletAPIs(ctx, cluster, targets, out)
	}
	f, measured := o.measure(ctx, targets, out)
	if measured == nil {
		measured = o.measureWorkloads(ctx, cluster, targets, f, out)
	}
	return errors.Join(measured, o.report(f, out))
}

// report writes the results, even if they are incomplete.
func (o *options) report(f *results, out io.Writer) error {
	f.order()
	data, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(o.output, append(data, '\n'), 0o644); err != nil {
		return err
	}
	fmt.Fprintf(out, "\nall samples: %s\n", o.output)
	return o.show(f, out)
}

// replot shows the samples of an earlier run.
func (o *options) replot(out io.Writer) error {
	f := &results{}
	data, err := os.ReadFile(o.input)
	if err == nil {
		err = json.Unmarshal(data, f)
	}
	if err == nil && len(f.Targets) == 0 {
		err = errors.New("no targets")
	}
	if err != nil {
		return fmt.Errorf("-input %q: %w; must be the -output of an earlier run", o.input, err)
	}
	return o.show(f, out)
}

// show prints the table and writes the plot.
func (o *options) show(f *results, out io.Writer) error {
	fmt.Fprintf(out, "plot: %s\n\n", o.plot)
	return errors.Join(f.print(out), os.WriteFile(o.plot, []byte(f.svg()), 0o644))
}

// start starts all targets. After an error it also returns the targets so far, for closePaths. dir is a temporary directory.
func (o *options) start(ctx context.Context, cluster *testbed.Cluster, audit *auditLog, dir string) ([]target, error) {
	var targets []target
	for _, name := range o.targets {
		// An emulated WAN needs Internet, and all hosts must be identical.
		host, err := cluster.AddHost(ctx, name, testbed.HostOptions{Internet: true})
		if err != nil {
			return targets, err
		}
		if name == targetCRI {
			bare, err := newBareCRI(host)
			if err != nil {
				return targets, err
			}
			targets = append(targets, bare)
			continue
		}
		// Targets that ran the same file would share its pages, which would lower the PSS of each.
		binary := filepath.Join(dir, name)
		if err := copyProgram(o.tombolo, binary); err != nil {
			return targets, err
		}
		n := &node{client: cluster.Client(), audit: audit}
		targets = append(targets, n)
		kind := nodes.Kind(name)
		if roundTrip, ok := distantTargets[name]; ok {
			kind = nodes.TomboloTLS
			if n.path, err = host.AddPath(ctx, 0); err != nil {
				return targets, err
			}
			n.path.SetProfile(testbed.PathProfile{RoundTrip: roundTrip})
		}
		if n.Node, err = nodes.Start(ctx, cluster, host, kind, binary); err != nil {
			return targets, err
		}
	}
	return targets, nil
}

func closePaths(targets []target) error {
	var errs []error
	for _, t := range targets {
		if n, ok := t.(*node); ok && n.path != nil {
			errs = append(errs, n.path.Close())
		}
	}
	return errors.Join(errs...)
}

func copyProgram(from, to string) error {
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, data, 0o755)
}

// measure runs all rounds. After an error it also returns the results so far. The first pod of each target is a warm-up and is not counted.
func (o *options) measure(ctx context.Context, targets []target, out io.Writer) (*results, error) {
	var names []string
	for _, t := range targets {
		names = append(names, t.name())
	}
	f := newResults(names)
	for _, t := range targets {
		if err := singles(ctx, t, 1, "warm", samples{}); err != nil {
			return f, fmt.Errorf("%s: %w", t.name(), err)
		}
	}
	for i := range o.rounds {
		// Each round starts with another target, so that none always runs last, after the leftovers of all the others.
		first := i * len(targets) / o.rounds
		for _, t := range slices.Concat(targets[first:], targets[:first]) {
			begin := time.Now()
			if err := o.profiledRound(ctx, t, fmt.Sprintf("r%d", i), f.Samples[t.name()]); err != nil {
				return f, fmt.Errorf("round %d of %s: %w", i+1, t.name(), err)
			}
			fmt.Fprintf(out, "round %d of %d, %s, %.0f s\n", i+1, o.rounds, t.name(), time.Since(begin).Seconds())
		}
	}
	return f, nil
}
