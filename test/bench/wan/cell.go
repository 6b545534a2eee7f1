// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/tombolo-dev/tombolo/test/bench/flow"
	"github.com/tombolo-dev/tombolo/test/bench/results"
)

// launchTime lets the clients of one measurement start their loads at the same time.
const launchTime = 500 * time.Millisecond

const plainTCP = "plain TCP"

// A cell measures one scenario on one link.
type cell struct {
	site             *site
	scenario         scenario
	warmUp, duration time.Duration
	runs             int
	// idle is set if the scenario has the latency rows.
	idle *responsiveness
	rows []row
}

func (c *cell) measure(ctx context.Context) error {
	if err := c.site.enter(ctx, c.scenario); err != nil {
		return err
	}
	s, many := c.scenario, c.scenario.profile.connections
	for _, step := range []struct {
		selected bool
		run      func() error
	}{
		{s.has(groupLatency), func() error { return c.measureIdle(ctx) }},
		{s.has(groupDownload) || s.has(groupLatency), func() error { return c.measureTransfer(ctx, loadDownload, many, s.has(groupDownload)) }},
		{s.has(groupUpload) || s.has(groupLatency), func() error { return c.measureTransfer(ctx, loadUpload, many, s.has(groupUpload)) }},
		{s.has(groupSingle), func() error { return c.compareTransfer(ctx, loadDownload, 1) }},
		{s.has(groupSingle), func() error { return c.compareTransfer(ctx, loadUpload, 1) }},
		{s.has(groupRequests), func() error { return c.measureRequests(ctx) }},
		{s.has(groupFairness), func() error { return c.measureFairness(ctx, loadDownload) }},
		{s.has(groupFairness), func() error { return c.measureFairness(ctx, loadUpload) }},
	} {
		if !step.selected {
			continue
		}
		if err := step.run(); err != nil {
			return err
		}
	}
	return nil
}

func (c *cell) add(r row) {
	r.Scenario, r.Link = c.scenario.String(), c.site.link
	c.rows = append(c.rows, r)
	fmt.Fprintf(os.Stderr, "  %s: %s: %s, %s %s\n", r.Link, r.Title, results.Number(r.Tombolo), r.ReferenceName, results.Number(r.Reference))
}

// nextJob waits until the path is quiet, and schedules a load.
func (c *cell) nextJob(ctx context.Context, l load, connections int) (job, error) {
	err := c.site.awaitQuiet(ctx)
	start := time.Now().Add(launchTime)
	window := flow.Window{Begin: start.Add(c.warmUp), End: start.Add(c.warmUp + c.duration)}
	return job{Load: l, Connections: connections, Start: start, Window: window}, err
}

// apply runs a load on a quiet path.
func (c *cell) apply(ctx context.Context, from client, l load, connections int) (outcome, error) {
	j, err := c.nextJob(ctx, l, connections)
	if err != nil {
		return outcome{}, err
	}
	return from.run(ctx, j)
}

// median runs a load of the busy pod until it has c.runs outcomes, and returns the one in the middle.
func (c *cell) median(ctx context.Context, l load, connections int, outcomes ...outcome) (outcome, error) {
	for len(outcomes) < c.runs {
		o, err := c.apply(ctx, c.site.busy, l, connections)
		if err != nil {
			return o, err
		}
		outcomes = append(outcomes, o)
	}
	slices.SortFunc(outcomes, func(a, b outcome) int {
		return cmp.Or(cmp.Compare(a.Bytes, b.Bytes), cmp.Compare(len(a.Latencies), len(b.Latencies)))
	})
	return outcomes[len(outcomes)/2], nil
}

func (c *cell) mbits(o outcome) float64 { return flow.Work{Count: o.Bytes, Took: c.duration}.Mbits() }

// measureTransfer saturates one direction from a pod. It adds the throughput row if compare is set, and the latency rows if the
// scenario has them.
func (c *cell) measureTransfer(ctx context.Context, l load, connections int, compare bool) error {
	j, err := c.nextJob(ctx, l, connections)
	if err != nil {
		return err
	}
	var loaded *responsiveness
	var probes errgroup.Group
	if c.idle != nil {
		probes.Go(func() (err error) {
			loaded, err = c.site.observe(ctx, j.Window)
			return err
		})
	}
	tombolo, err := c.site.busy.run(ctx, j)
	if err := errors.Join(err, probes.Wait()); err != nil {
		return err
	}
	if compare {
		if err := c.compareTransfer(ctx, l, connections, tombolo); err != nil {
			return err
		}
	}
	if loaded != nil {
		for _, r := range loaded.rows(c.idle, l) {
			c.add(r)
		}
	}
	return nil
}

// compareTransfer adds the throughput row of a load, of whose runs some may be done.
func (c *cell) compareTransfer(ctx context.Context, l load, connections int, done ...outcome) error {
	tombolo, err := c.median(ctx, l, connections, done...)
	if err != nil {
		return err
	}
	plain, err := c.apply(ctx, c.site.plain, l, connections)
	if err != nil {
		return err
	}
	if plain.Bytes == 0 {
		return errNothingCompleted
	}
	c.add(row{
		Title:         fmt.Sprintf("%s on %s, Mbit/s", l, countConnections(connections)),
		Tombolo:       c.mbits(tombolo),
		Reference:     c.mbits(plain),
		ReferenceName: plainTCP,
		Target:        results.Target{AtLeast: c.scenario.profile.leastRatio},
	})
	return nil
}

func countConnections(n int) string {
	if n == 1 {
		return "1 connection"
	}
	return fmt.Sprintf("%d connections", n)
}

var errNothingCompleted = errors.New("a client completed nothing: raise -duration")

func (c *cell) measureIdle(ctx context.Context) (err error) {
	if err := c.site.awaitQuiet(ctx); err != nil {
		return err
	}
	begin := time.Now().Add(launchTime)
	c.idle, err = c.site.observe(ctx, flow.Window{Begin: begin, End: begin.Add(c.duration / 2)})
	return err
}

func (c *cell) measureRequests(ctx context.Context) error {
	tombolo, err := c.median(ctx, loadRequests, manyConnections)
	if err != nil {
		return err
	}
	plain, err := c.apply(ctx, c.site.plain, loadRequests, manyConnections)
	if err != nil {
		return err
	}
	if len(tombolo.Latencies) == 0 || len(plain.Latencies) == 0 {
		return errNothingCompleted
	}
	perSecond := func(o outcome) float64 { return float64(len(o.Latencies)) / c.duration.Seconds() }
	c.add(row{
		Title:         fmt.Sprintf("requests of %d kB per second", flow.ResponseSize/1000),
		Tombolo:       perSecond(tombolo),
		Reference:     perSecond(plain),
		ReferenceName: plainTCP,
		Target:        results.Target{AtLeast: 0.6},
	})
	c.add(latencyRow("median latency of a request, ms", tombolo.Latencies, plain.Latencies, plainTCP, 2))
	return nil
}

// measureFairness lets a pod with one connection compete with a pod that has many.
func (c *cell) measureFairness(ctx context.Context, l load) error {
	j, err := c.nextJob(ctx, l, manyConnections)
	if err != nil {
		return err
	}
	var many outcome
	var competitor errgroup.Group
	competitor.Go(func() (err error) {
		many, err = c.site.busy.run(ctx, j)
		return err
	})
	single := j
	single.Connections = 1
	one, err := c.site.neighbor.run(ctx, single)
	if err := errors.Join(err, competitor.Wait()); err != nil {
		return err
	}
	if one.Bytes+many.Bytes == 0 {
		return errNothingCompleted
	}
	c.add(row{
		Title:         fmt.Sprintf("%s share of 1 connection beside %d, %%", l, manyConnections),
		Tombolo:       100 * float64(one.Bytes) / float64(one.Bytes+many.Bytes),
		Reference:     50,
		ReferenceName: "equal shares",
		Note:          fmt.Sprintf("%s and %s Mbit/s", results.Number(c.mbits(one)), results.Number(c.mbits(many))),
	})
	return nil
}
