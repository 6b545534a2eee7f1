// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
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
	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The limits of the testbed's addresses and Service CIDR, and the default of --max-pods.
const (
	maxSize        = 200
	maxServices    = 10000
	maxPods        = 110
	maxClusterPods = 150000
)

type options struct {
	size, wave, loaded, pods int
	clusterPods              int
	services                 []int
	window                   time.Duration
	tombolo, compare         string
}

func main() { command.Run("bench-scale", run) }

func parseFlags(args []string) (o options, err error) {
	flags := flag.NewFlagSet("bench-scale", flag.ContinueOnError)
	flags.IntVar(&o.size, "hosts", 100, "number of slots and hosts")
	flags.IntVar(&o.wave, "wave", 20, "number of hosts that join at once")
	flags.IntVar(&o.loaded, "loaded", 10, "number of hosts that run pods")
	flags.IntVar(&o.pods, "pods", 50, "number of pods on each loaded host")
	flags.Func("services", "measure only the cost of an endpoint change for one host, at these rising numbers of Services, e.g. 100,1000", func(list string) error {
		for text := range strings.SplitSeq(list, ",") {
			count, err := strconv.Atoi(text)
			if err := cmp.Or(err, checkRange("services", count, slices.Max(append(o.services, 0))+1, maxServices)); err != nil {
				return err
			}
			o.services = append(o.services, count)
		}
		return nil
	})
	flags.IntVar(&o.clusterPods, "cluster-pods", 0, "measure only what the network flags of profile: full cost a slot among this many pods")
	flags.StringVar(&o.compare, "compare", "", "absolute path of another tombolo binary to measure with -cluster-pods")
	flags.DurationVar(&o.window, "window", time.Minute, "how long each steady state is measured")
	flags.StringVar(&o.tombolo, "tombolo", "bin/tombolo", "the tombolo binary")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	o.tombolo, err = filepath.Abs(o.tombolo)
	if o.clusterPods != 0 {
		o.size = len(o.variants())
		return o, errors.Join(err, checkRange("wave", o.wave, 1, maxSize),
			checkRange("cluster-pods", o.clusterPods, podsPerWorker, maxClusterPods))
	}
	if len(o.services) > 0 {
		o.size, o.loaded = 1, 1
		return o, errors.Join(err, checkRange("wave", o.wave, 1, maxSize), checkRange("pods", o.pods, 1, maxPods))
	}
	return o, errors.Join(err, checkRange("hosts", o.size, 2, maxSize), checkRange("wave", o.wave, 1, maxSize),
		checkRange("loaded", o.loaded, 1, o.size-1), checkRange("pods", o.pods, 1, maxPods))
}

func checkRange(name string, value, lowest, highest int) error {
	if value < lowest || value > highest {
		return fmt.Errorf("-%s %d: must be from %d to %d", name, value, lowest, highest)
	}
	return nil
}

func run(ctx context.Context, args []string, out io.Writer) (err error) {
	b := &bench{out: out}
	if b.options, err = parseFlags(args); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "tombolo-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if b.audit, err = newAuditLog(dir); err != nil {
		return err
	}
	done, err := testbed.AllowManyContainers()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, done()) }()
	if b.cluster, err = testbed.Start(ctx, testbed.Options{APIServerFlags: b.audit.flags()}); err != nil {
		return err
	}
	err = b.measure(ctx)
	stopped := b.cluster.Stop(context.WithoutCancel(ctx))
	if err != nil {
		return errors.Join(fmt.Errorf("%w; logs are in %s", err, b.cluster.LogDir()), stopped)
	}
	return errors.Join(stopped, os.RemoveAll(b.cluster.StateDir()))
}

func (b *bench) measure(ctx context.Context) (err error) {
	options := fleet.Options{Binary: b.tombolo, Size: b.size, ReleaseAfter: 10 * time.Minute}
	phases := []func(context.Context) error{b.freeSlots, b.join, b.startPods, b.idle, b.restartBalancer, b.restartPods}
	var hostArgs []string
	if len(b.services) > 0 { // the offline checkpoint follows the Services too
		options.NodeArgs, options.NodeEnv = []string{"--offline", "--pool-release-after=never"}, []string{chartMemoryLimit}
		hostArgs = []string{"--offline-max=1h"}
		phases = []func(context.Context) error{b.join, b.startPods, b.changeEndpoints, b.sendFullState}
	}
	if b.clusterPods > 0 {
		options.NodeEnv = []string{chartMemoryLimit}
		options.NormalPriority = true
		phases = []func(context.Context) error{b.join, b.populate, b.compareSlots, b.assignPodCIDRs, b.compareSlots}
	}
	if b.pool, err = fleet.Start(ctx, b.cluster, options); err != nil {
		return err
	}
	defer b.pool.Close()
	if b.hosts, err = b.pool.AddHosts(ctx, b.size, testbed.HostOptions{WithoutContainerd: true, WithoutImages: true}); err != nil {
		return err
	}
	for _, h := range b.hosts {
		h.Args = hostArgs
		stop, err := serveRuntime(ctx, h, b.tombolo)
		if err != nil {
			return fmt.Errorf("starting the runtime of %s: %w", h.Name(), err)
		}
		defer stop()
	}
	for _, phase := range phases {
		if err := phase(ctx); err != nil {
			return err
		}
	}
	return nil
}
