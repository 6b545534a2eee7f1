// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"encoding/json"
	"fmt"
	"os"

	"sigs.k8s.io/yaml"

	"github.com/tombolo-dev/tombolo/test/repo"
)

// The files that users install.
var (
	AlertsFile    = repo.Path("deploy/monitoring/alerts.yaml")
	DashboardFile = repo.Path("deploy/monitoring/dashboard.json")
)

// Rules is a Prometheus rule file, and also the spec of a PrometheusRule.
type Rules struct {
	Groups []struct {
		Name  string  `json:"name"`
		Rules []Alert `json:"rules"`
	} `json:"groups"`
}

// Alert is an alerting rule.
type Alert struct {
	Name        string            `json:"alert"`
	Expr        string            `json:"expr"`
	For         string            `json:"for"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
}

// Alerts returns the rules of all groups.
func (r Rules) Alerts() (alerts []Alert) {
	for _, group := range r.Groups {
		alerts = append(alerts, group.Rules...)
	}
	return alerts
}

// ReadRules reads AlertsFile.
func ReadRules() (rules Rules, err error) {
	data, err := os.ReadFile(AlertsFile)
	if err != nil {
		return rules, err
	}
	if err := yaml.UnmarshalStrict(data, &rules); err != nil {
		return rules, fmt.Errorf("parsing %s: %w", AlertsFile, err)
	}
	return rules, nil
}

// Dashboard is the part of a Grafana dashboard that the tests check.
type Dashboard struct {
	Templating struct {
		List []Variable `json:"list"`
	} `json:"templating"`
	Panels []Panel `json:"panels"`
}

// Variable is a dashboard variable. One of type "query" takes its values from the matches of Regex in the result of Query.
type Variable struct {
	Name     string `json:"name"`
	Type     string `json:"type"`
	Query    string `json:"query"`
	Regex    string `json:"regex"`
	AllValue string `json:"allValue"`
}

// Panel is a panel or a row heading.
type Panel struct {
	ID         int    `json:"id"`
	Title      string `json:"title"`
	Type       string `json:"type"`
	Datasource struct {
		UID string `json:"uid"`
	} `json:"datasource"`
	Targets []Target `json:"targets"`
}

// Target is one query of a panel. Unless it is Instant, it is a range query.
type Target struct {
	Expr    string `json:"expr"`
	Legend  string `json:"legendFormat"`
	Instant bool   `json:"instant"`
}

// ReadDashboard reads DashboardFile.
func ReadDashboard() (dashboard Dashboard, err error) {
	data, err := os.ReadFile(DashboardFile)
	if err != nil {
		return dashboard, err
	}
	if err := json.Unmarshal(data, &dashboard); err != nil {
		return dashboard, fmt.Errorf("parsing %s: %w", DashboardFile, err)
	}
	return dashboard, nil
}
