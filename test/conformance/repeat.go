// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/tombolo-dev/tombolo/test/nodes"
)

// repeat runs the suite the requested number of times, each on a new cluster, and returns the worst result of each test. The results of
// each run are written next to the reports.
func (r *runner) repeat(ctx context.Context, kind nodes.Kind, s selection) (Results, error) {
	all := make([]Results, 0, r.runs)
	for i := range r.runs {
		results, err := r.run(ctx, kind, s)
		if err != nil {
			return nil, err
		}
		all = append(all, results)
		if err := writeResults(filepath.Join(r.output, fmt.Sprintf("tombolo-%d.json", i+1)), results); err != nil {
			return nil, err
		}
	}
	worst := worstOf(all)
	if r.runs > 1 {
		flaky := flaky(worst, all)
		fmt.Fprintf(r.out, "%d runs: %d of %d tests had the same result each time\n", r.runs, len(worst)-len(flaky), len(worst))
		section(r.out, "Not the same in each run", flaky, func(name string) string { return worst[name].Why })
	}
	return worst, nil
}

// worstOf merges runs: a test passes only if it passed in every run. The field Why reports how often it failed.
func worstOf(runs []Results) Results {
	worst, failed := Results{}, map[string]int{}
	for _, results := range runs {
		for name, result := range results {
			if result.Outcome == Failed {
				failed[name]++
			}
			if before, again := worst[name]; !again || before.Outcome == Passed {
				worst[name] = result
			}
		}
	}
	for name, n := range failed {
		if n < len(runs) {
			result := worst[name]
			result.Why = fmt.Sprintf("failed in %d of %d runs: %s", n, len(runs), result.Why)
			worst[name] = result
		}
	}
	return worst
}

// flaky are those of all tests that did not end in the same way in each run, by name.
func flaky(all Results, runs []Results) []string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		first := runs[0][name].Outcome
		if slices.ContainsFunc(runs, func(r Results) bool { return r[name].Outcome != first }) {
			names = append(names, name)
		}
	}
	return names
}
