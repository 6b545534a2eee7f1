// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics/redact"
	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics/status"
)

// printedLogLines is the part of each log that the text output shows.
const printedLogLines = 30

// printRows prints the table, and on stderr each distinct problem once.
func (p *process) printRows(table statusTable, rows []status.Row) error {
	err := table.write(p.stdout, rows, p.clock.Now())
	for _, warning := range status.Warnings(rows) {
		fmt.Fprintln(p.stderr, redact.Line("Warning: "+warning))
	}
	return err
}

// printWarnings prints the warnings among the findings on stderr.
func (p *process) printWarnings(findings []diagnostics.Finding) {
	for _, f := range findings {
		if f.Status == diagnostics.Warning {
			fmt.Fprintln(p.stderr, redact.Line("Warning: "+f.Message+"; "+f.Remedy))
		}
	}
}

// congestionControlOf names the algorithm of each end of the link that reports one.
func congestionControlOf(r *status.Row) string {
	var ends []string
	if r.NodeCongestionControl != "" {
		ends = append(ends, "node "+r.NodeCongestionControl)
	}
	if r.HostCongestionControl != "" {
		ends = append(ends, "host "+r.HostCongestionControl)
	}
	return strings.Join(ends, ", ")
}

// printDetails prints the checks in the format of tombolo check. Their warnings and failures follow the logs, so that they
// stay on the screen.
func (p *process) printDetails(table statusTable, d status.Details) error {
	row := d.Row
	row.Error = "" // the command's error reports it
	if len(d.Checks) > 0 {
		row.HostOutdated = "" // the check versions reports it
	}
	if err := p.printRows(table, []status.Row{row}); err != nil {
		return err
	}
	var lines []string
	notes := [][2]string{{"Link: ", d.LinkMessage}, {"Congestion control: ", congestionControlOf(&row)}, {"Upgrade: ", d.UpgradeMessage}}
	for _, note := range notes {
		if note[1] != "" {
			lines = append(lines, "", note[0]+note[1])
		}
	}
	overview, problems := diagnostics.FormatFindings(slices.Concat(d.Checks, d.ClusterChecks))
	var hostLog, journal []string
	if d.Error == "" {
		hostLog = logParagraph("Host log", d.HostLog, d.HostLogError)
		journal = logParagraph("containerd's journal", d.ContainerdLog, d.ContainerdLogError)
	}
	for _, paragraph := range [][]string{overview, hostLog, journal, problems} {
		if len(paragraph) > 0 {
			lines = slices.Concat(lines, []string{""}, paragraph)
		}
	}
	for _, line := range lines {
		if _, err := fmt.Fprintln(p.stdout, redact.Line(line)); err != nil {
			return err
		}
	}
	return nil
}

func logParagraph(title string, lines []string, problem string) []string {
	return append([]string{strings.TrimSpace(title + ": " + problem)}, lines[max(0, len(lines)-printedLogLines):]...)
}
