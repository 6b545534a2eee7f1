// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package diagnostics

import (
	"fmt"
	"slices"
	"strings"
)

// CheckPermissions is the ID of the check that has a finding for each RBAC permission.
const CheckPermissions = "rights"

// Values of Finding.Status.
const (
	FindingOK      = "ok"
	FindingWarning = "warning"
	FindingFailed  = "failed"
	FindingSkipped = "skipped"
)

// Finding is check.Finding, whose package builds only for Linux.
type Finding struct {
	Check   string `json:"check"`
	Status  string `json:"status"`
	Message string `json:"message"`
	Remedy  string `json:"remedy,omitempty"`
}

// FormatFindings returns the lines of a text report in two parts. overview has the findings that passed, with one line for all granted
// permissions, and then the skipped ones. problems has the warnings and then the failures, and belongs at the end of the output.
func FormatFindings(findings []Finding) (overview, problems []string) {
	var passed, skipped, warnings, failures []string
	for _, f := range foldPermissions(findings) {
		switch f.Status {
		case FindingOK:
			passed = append(passed, f.lines(f.Status)...)
		case FindingWarning:
			warnings = append(warnings, f.lines("WARNING")...)
		case FindingFailed:
			failures = append(failures, f.lines("FAILED")...)
		default:
			skipped = append(skipped, f.lines(f.Status)...)
		}
	}
	return slices.Concat(passed, skipped), slices.Concat(warnings, failures)
}

// foldPermissions returns findings with one finding in place of all granted permissions, if there are several.
func foldPermissions(findings []Finding) []Finding {
	isGranted := func(f Finding) bool { return f.Check == CheckPermissions && f.Status == FindingOK }
	others := slices.DeleteFunc(slices.Clone(findings), isGranted)
	granted := len(findings) - len(others)
	if granted < 2 {
		return findings
	}
	return slices.Insert(others, slices.IndexFunc(findings, isGranted), Finding{
		Check:   CheckPermissions,
		Status:  FindingOK,
		Message: fmt.Sprintf("%d permission checks passed; -o json lists them", granted),
	})
}

func (f Finding) lines(label string) []string {
	lines := []string{fmt.Sprintf("%-8s %-13s %s", label, f.Check, strings.ReplaceAll(f.Message, "\n", "; "))}
	if f.Remedy != "" {
		lines = append(lines, fmt.Sprintf("%22s -> %s", "", f.Remedy))
	}
	return lines
}
