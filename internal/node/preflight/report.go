// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
)

// The checks.
const (
	checkLink                           = diagnostics.CheckLink
	checkVersions     diagnostics.Check = "versions"
	checkClock        diagnostics.Check = "clock"
	checkRuntime      diagnostics.Check = "runtime"
	checkImages       diagnostics.Check = "images"
	checkNetwork      diagnostics.Check = "network"
	checkCgroups      diagnostics.Check = "cgroups"
	checkDisk         diagnostics.Check = "disk"
	checkPlugins      diagnostics.Check = "plugins"
	checkOffline      diagnostics.Check = "offline"
	checkCertificates diagnostics.Check = "certificates"
	checkAPI          diagnostics.Check = "api"
	checkPermissions                    = diagnostics.CheckPermissions
	checkPlatform     diagnostics.Check = "platform"
	checkTopology     diagnostics.Check = "topology"
)

// Report holds all findings of one run. Its JSON form is stable.
type Report struct {
	APIVersion string                `json:"apiVersion"`
	Kind       string                `json:"kind"`
	Target     string                `json:"target"`
	Node       string                `json:"node,omitempty"`
	Time       time.Time             `json:"time"`
	Findings   []diagnostics.Finding `json:"findings"`
	Summary    Summary               `json:"summary"`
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
	findings := Evaluate(o)
	return &Report{
		APIVersion: "tombolo.dev/v1alpha1", Kind: "CheckReport",
		Target: o.Target.String(), Node: o.Node, Time: o.Now.UTC(), Findings: findings, Summary: Summarize(findings),
	}
}

// Summarize counts the findings by status.
func Summarize(findings []diagnostics.Finding) (s Summary) {
	for _, f := range findings {
		switch f.Status {
		case diagnostics.OK:
			s.OK++
		case diagnostics.Warning:
			s.Warning++
		case diagnostics.Failed:
			s.Failed++
		case diagnostics.Skipped:
			s.Skipped++
		}
	}
	return s
}
