// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
)

// median returns the middle value, or the mean of the middle two. The values are not empty.
func median[T ~int64 | ~float64](values []T) T {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// results holds the samples by target, and the order of targets and metrics.
type results struct {
	Targets []string           `json:"targets"`
	Metrics []string           `json:"metrics"`
	Samples map[string]samples `json:"samples"`
}

func newResults(targets []string) *results {
	f := &results{Targets: targets, Samples: map[string]samples{}}
	for _, name := range targets {
		f.Samples[name] = samples{}
	}
	return f
}

// order lists the metrics, those of the first target first.
func (f *results) order() {
	f.Metrics = nil
	for _, name := range f.Targets {
		for metric := range f.Samples[name] {
			if !slices.Contains(f.Metrics, metric) {
				f.Metrics = append(f.Metrics, metric)
			}
		}
	}
	slices.Sort(f.Metrics)
}

// print writes a table: the median of each metric with its spread, and its ratio to that of the first target that has one.
func (f *results) print(out io.Writer) error {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprint(table, "median [least-most]")
	for _, name := range f.Targets {
		fmt.Fprintf(table, "\t%s", name)
	}
	fmt.Fprintln(table)
	for _, metric := range f.Metrics {
		fmt.Fprint(table, metric)
		var base []float64
		for _, name := range f.Targets {
			values := f.Samples[name][metric]
			fmt.Fprintf(table, "\t%s", cell(values, base))
			if len(base) == 0 {
				base = values
			}
		}
		fmt.Fprintln(table)
	}
	return table.Flush()
}

// cell formats one result, with its ratio to the baseline if there is one.
func cell(values, base []float64) string {
	if len(values) == 0 {
		return "-"
	}
	text := fmt.Sprintf("%s [%s-%s]", number(median(values)), number(slices.Min(values)), number(slices.Max(values)))
	if len(base) > 0 && median(base) > 0 {
		text += fmt.Sprintf(" x%.2f", median(values)/median(base))
	}
	return text
}

// number formats three significant digits, or all digits before the decimal point.
func number(v float64) string {
	switch {
	case v >= 100:
		return fmt.Sprintf("%.0f", v)
	case v >= 10:
		return fmt.Sprintf("%.1f", v)
	default:
		return fmt.Sprintf("%.2f", v)
	}
}
