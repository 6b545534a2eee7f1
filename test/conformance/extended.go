// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"

	"github.com/tombolo-dev/tombolo/test/nodes"
)

// extendedSelection selects the tests of five SIGs that run in parallel on any cluster, whether or not they are conformance tests.
func extendedSelection(focus string) selection {
	s := selection{
		labels: "(sig-apps || sig-cli || sig-auth || sig-instrumentation || sig-network) && !Serial && !Slow && !Disruptive && !Alpha && " +
			"Feature: isEmpty",
		pool: true,
	}
	if focus != "" {
		s.focus = []string{focus}
	}
	return s
}

// runExtended runs the selection on the chart's pool.
func (r *runner) runExtended(ctx context.Context, s selection) error {
	results, err := r.repeat(ctx, nodes.TomboloTLS, s)
	if err != nil {
		return err
	}
	if err := writeResults(filepath.Join(r.output, "tombolo.json"), results); err != nil {
		return err
	}
	if err := checkDifferences(r.out, results, differences()); err != nil {
		return fmt.Errorf("%w; details are in %s", err, r.output)
	}
	return nil
}

// checkDifferences prints the failures, and returns an error if one is not among the known ones, which map a test to its reason.
func checkDifferences(out io.Writer, results Results, known map[string]string) error {
	var listed, unlisted, passing []string
	for _, name := range slices.Sorted(maps.Keys(results)) {
		_, isKnown := known[name]
		switch failed := results[name].Outcome == Failed; {
		case failed && isKnown:
			listed = append(listed, name)
		case failed:
			unlisted = append(unlisted, name)
		case isKnown:
			passing = append(passing, name)
		}
	}
	section(out, "Known differences", listed, func(name string) string { return known[name] })
	section(out, "Listed as a difference, but passed", passing, func(name string) string { return known[name] })
	section(out, "Not listed as a difference", unlisted, func(name string) string { return results[name].Why })
	if len(unlisted) > 0 {
		return fmt.Errorf("%d tests failed that differences.go does not list", len(unlisted))
	}
	return nil
}
