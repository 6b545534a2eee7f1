// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"text/tabwriter"

	"github.com/tombolo-dev/tombolo/test/bench/flow"
)

// A report holds every sample of a run.
type report struct {
	LoadBefore string `json:"loadBefore"`
	LoadAfter  string `json:"loadAfter"`
	Rows       []row  `json:"rows"`
}

type row struct {
	Title     string `json:"title"`
	Reference string `json:"reference"`
	Target    target `json:"target"`
	Rounds    []pair `json:"rounds"`
	// Links is set for a row whose traffic should bypass the links.
	Links *linkTraffic `json:"links,omitempty"`
}

// linkTraffic sums the bytes on both links over all rounds. Those during the reference's turns are the links' own traffic.
type linkTraffic struct {
	Tombolo   int64 `json:"tombolo"`
	Reference int64 `json:"reference"`
	// Payload is the number of bytes that the pod sent in Tombolo's turns.
	Payload int64 `json:"payload"`
}

// A pair holds the values of one round.
type pair struct {
	Tombolo   float64 `json:"tombolo"`
	Reference float64 `json:"reference"`
}

// A target bounds a row's ratio. At most one field is set.
type target struct {
	AtLeast float64 `json:"atLeast,omitempty"`
	AtMost  float64 `json:"atMost,omitempty"`
}

// verdict states the target and whether a ratio meets it.
func (t target) verdict(ratio float64) string {
	result := map[bool]string{true: "met", false: "missed"}
	switch {
	case t.AtLeast > 0:
		return fmt.Sprintf("at least %g: %s", t.AtLeast, result[ratio >= t.AtLeast])
	case t.AtMost > 0:
		return fmt.Sprintf("at most %g: %s", t.AtMost, result[ratio <= t.AtMost])
	}
	return "-"
}

// values returns each round's values and their ratio. A change of the machine's load cancels out within a round.
func (r row) values() (tombolo, reference, ratios []float64) {
	for _, p := range r.Rounds {
		tombolo, reference, ratios = append(tombolo, p.Tombolo), append(reference, p.Reference), append(ratios, p.Tombolo/p.Reference)
	}
	return tombolo, reference, ratios
}

func (r *report) print(out io.Writer) error {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "median of the rounds\tTombolo\treference\tratio [least-most]\ttarget")
	for _, row := range r.Rows {
		tombolo, reference, ratios := row.values()
		ratio := flow.Median(ratios)
		fmt.Fprintf(table, "%s\t%s\t%s (%s)\t%.2f [%.2f-%.2f]\t%s\n", row.Title, number(flow.Median(tombolo)), number(flow.Median(reference)),
			row.Reference, ratio, slices.Min(ratios), slices.Max(ratios), row.Target.verdict(ratio))
		if links := row.Links; links != nil {
			fmt.Fprintf(table, "  bytes on both links, for %.1f GB sent\t%d\t%d (%s)\t-\t-\n", float64(links.Payload)/1e9, links.Tombolo, links.Reference, row.Reference)
		}
	}
	fmt.Fprintf(table, "load average: %s before, %s after\n", r.LoadBefore, r.LoadAfter)
	return table.Flush()
}

func number(v float64) string {
	if v >= 100 {
		return fmt.Sprintf("%.0f", v)
	}
	return fmt.Sprintf("%.2f", v)
}

func (r *report) save(file string) error {
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(data, '\n'), 0o644)
}

func (r *report) load(file string) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, r); err != nil {
		return fmt.Errorf("-input %s: %w", file, err)
	}
	if len(r.Rows) == 0 || slices.ContainsFunc(r.Rows, func(r row) bool { return len(r.Rounds) == 0 }) {
		return fmt.Errorf("-input %s lacks samples: must be the -output of an earlier run", file)
	}
	return nil
}
