// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package diagnostics

import (
	"fmt"
	"slices"
	"strings"
)

// Check is the ID of a check. The IDs are part of the stable JSON output.
type Check string

// The checks that more than one package names.
const (
	CheckLink Check = "link"
	// CheckPermissions has a finding for each RBAC permission.
	CheckPermissions Check = "rights"
)

// Outcome is the status of a Finding.
type Outcome string

// Outcomes of a check.
const (
	OK      Outcome = "ok"
	Warning Outcome = "warning"
	Failed  Outcome = "failed"
	// Skipped means that the check did not run, because another check failed, or because credentials or permissions are missing.
	Skipped Outcome = "skipped"
)

// Finding is one result of a check. Its JSON form is stable: fields and checks may be added but never change.
type Finding struct {
	Check   Check   `json:"check"`
	Status  Outcome `json:"status"`
	Message string  `json:"message"`
	// Remedy is the suggested fix, if any.
	Remedy string `json:"remedy,omitempty"`
}

// OK returns the result of a check that has passed.
func (c Check) OK(message string) []Finding {
	return []Finding{{Check: c, Status: OK, Message: message}}
}

// Warn returns the result of a check that has found a problem.
func (c Check) Warn(message, remedy string) []Finding {
	return []Finding{{Check: c, Status: Warning, Message: message, Remedy: remedy}}
}

// Fail returns the result of a check that has failed.
func (c Check) Fail(message, remedy string) []Finding {
	return []Finding{{Check: c, Status: Failed, Message: message, Remedy: remedy}}
}

// Skip returns the result of a check that did not run.
func (c Check) Skip(reason string) []Finding {
	return []Finding{{Check: c, Status: Skipped, Message: reason}}
}

// FormatFindings returns the lines of a text report in two parts. overview has the findings that passed, with one line for all granted
// permissions, and then the skipped ones. problems has the warnings and then the failures, and belongs at the end of the output.
func FormatFindings(findings []Finding) (overview, problems []string) {
	var passed, skipped, warnings, failures []string
	for _, f := range foldPermissions(findings) {
		switch f.Status {
		case OK:
			passed = append(passed, f.lines(string(f.Status))...)
		case Warning:
			warnings = append(warnings, f.lines("WARNING")...)
		case Failed:
			failures = append(failures, f.lines("FAILED")...)
		default:
			skipped = append(skipped, f.lines(string(f.Status))...)
		}
	}
	return slices.Concat(passed, skipped), slices.Concat(warnings, failures)
}

// foldPermissions returns findings with one finding in place of all granted permissions, if there are several.
func foldPermissions(findings []Finding) []Finding {
	isGranted := func(f Finding) bool { return f.Check == CheckPermissions && f.Status == OK }
	others := slices.DeleteFunc(slices.Clone(findings), isGranted)
	granted := len(findings) - len(others)
	if granted < 2 {
		return findings
	}
	summary := CheckPermissions.OK(fmt.Sprintf("%d permission checks passed; -o json lists them", granted))
	return slices.Insert(others, slices.IndexFunc(findings, isGranted), summary...)
}

func (f Finding) lines(label string) []string {
	lines := []string{fmt.Sprintf("%-8s %-13s %s", label, f.Check, strings.ReplaceAll(f.Message, "\n", "; "))}
	if f.Remedy != "" {
		lines = append(lines, fmt.Sprintf("%22s -> %s", "", f.Remedy))
	}
	return lines
}
