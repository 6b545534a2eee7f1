// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// The sides. The name sidePeer stands for each workload's own peer, and sideReleased is the version of a release.
const (
	sideTombolo   = "tombolo"
	sideKarpenter = "karpenter"
	sideReleased  = "0.10"
	sidePeer      = "peer"
)

type options struct {
	workloads                           []workload
	sides                               []string
	seeds                               []uint64
	tombolo, output, plot, input, reuse string
}

func parseOptions(args []string) (o options, err error) {
	flags := flag.NewFlagSet("bench-burst", flag.ContinueOnError)
	traces := flags.String("traces", "trickle,ci,gang", "traces to replay")
	sides := flags.String("sides", "tombolo,peer", "sides to measure: tombolo, each trace's peer, or 0.10")
	seeds := flags.String("seeds", "101,102", "seeds of the traces")
	flags.StringVar(&o.tombolo, "tombolo", "bin/tombolo", "the tombolo binary")
	flags.StringVar(&o.output, "output", "bin/burst.json", "file for all results")
	flags.StringVar(&o.plot, "plot", "bin/burst.svg", "file for the plot")
	flags.StringVar(&o.input, "input", "", "print and plot this file of an earlier run instead of measuring")
	flags.StringVar(&o.reuse, "reuse", "", "take the sides that are not measured from this file of an earlier run")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	for name := range strings.SplitSeq(*traces, ",") {
		i := slices.IndexFunc(workloads, func(w workload) bool { return w.name == name })
		if i < 0 {
			return o, fmt.Errorf("-traces %q: must be trickle, ci or gang", name)
		}
		o.workloads = append(o.workloads, workloads[i])
	}
	o.sides = strings.Split(*sides, ",")
	for _, side := range o.sides {
		if side != sideTombolo && side != sidePeer && side != sideReleased {
			return o, fmt.Errorf("-sides %q: must be %s, %s or %s", side, sideTombolo, sidePeer, sideReleased)
		}
	}
	for text := range strings.SplitSeq(*seeds, ",") {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return o, fmt.Errorf("-seeds %q: must be a number from 0", text)
		}
		o.seeds = append(o.seeds, seed)
	}
	o.tombolo, err = filepath.Abs(o.tombolo)
	return o, errors.Join(err, os.MkdirAll(filepath.Dir(o.output), 0o755), os.MkdirAll(filepath.Dir(o.plot), 0o755))
}

// cells returns each selected cell once.
func (o options) cells() (cells []*cell) {
	for _, w := range o.workloads {
		for _, seed := range o.seeds {
			for _, side := range o.sides {
				if side == sidePeer {
					side = w.peer
				}
				c := &cell{Trace: w.name, Seed: seed, Side: side, trace: w.trace(seed), binary: o.tombolo}
				if !slices.ContainsFunc(cells, func(other *cell) bool { return other.String() == c.String() }) {
					cells = append(cells, c)
				}
			}
		}
	}
	return cells
}
