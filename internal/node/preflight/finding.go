// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
)

// Status is the outcome of a check.
type Status string

// Outcomes of a check.
const (
	OK      Status = "ok"
	Warning Status = "warning"
	Failed  Status = "failed"
	// Skipped means that the check did not run, because another check failed or required credentials were not configured.
	Skipped Status = "skipped"
)

// Check IDs. They are part of the stable JSON output.
const (
	checkLink         = "link"
	checkVersions     = "versions"
	checkClock        = "clock"
	checkRuntime      = "runtime"
	checkImages       = "images"
	checkNetwork      = "network"
	checkCgroups      = "cgroups"
	checkDisk         = "disk"
	checkPlugins      = "plugins"
	checkOffline      = "offline"
	checkCertificates = "certificates"
	checkAPI          = "api"
	checkPermissions  = diagnostics.CheckPermissions
	checkPlatform     = "platform"
	checkTopology     = "topology"
)

// Finding is one result of a check. Its JSON form is stable: fields and checks may be added but never change.
type Finding struct {
	Check   string `json:"check"`
	Status  Status `json:"status"`
	Message string `json:"message"`
	// Remedy is the suggested fix, if any.
	Remedy string `json:"remedy,omitempty"`
}

// Report holds all findings of one run. Its JSON form is stable.
type Report struct {
	APIVersion string    `json:"apiVersion"`
	Kind       string    `json:"kind"`
	Target     string    `json:"target"`
	Node       string    `json:"node,omitempty"`
	Time       time.Time `json:"time"`
	Findings   []Finding `json:"findings"`
	Summary    Summary   `json:"summary"`
}

// Summary counts findings by status.
type Summary struct {
	OK      int `json:"ok"`
	Warning int `json:"warning"`
	Failed  int `json:"failed"`
	Skipped int `json:"skipped"`
}

// NewReport evaluates o and summarizes the findings.
func NewReport(o *Observed) *Report {
	r := &Report{
		APIVersion: "tombolo.dev/v1alpha1", Kind: "CheckReport",
		Target: o.Target.String(), Node: o.Node, Time: o.Now.UTC(), Findings: Evaluate(o),
	}
	for _, f := range r.Findings {
		switch f.Status {
		case OK:
			r.Summary.OK++
		case Warning:
			r.Summary.Warning++
		case Failed:
			r.Summary.Failed++
		case Skipped:
			r.Summary.Skipped++
		}
	}
	return r
}

func ok(check, message string) Finding { return Finding{Check: check, Status: OK, Message: message} }

func warning(check, message, remedy string) Finding {
	return Finding{Check: check, Status: Warning, Message: message, Remedy: remedy}
}

func failed(check, message, remedy string) Finding {
	return Finding{Check: check, Status: Failed, Message: message, Remedy: remedy}
}

func skipped(check, why string) Finding { return Finding{Check: check, Status: Skipped, Message: why} }
