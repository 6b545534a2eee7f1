// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tombolo-dev/tombolo/test/prereq"
)

const casesFile = "testdata/alerts_test.yaml"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func promtool(t *testing.T, args ...string) {
	t.Helper()
	program, err := exec.LookPath("promtool")
	if err != nil {
		prereq.Missing(t, fmt.Errorf("%w: run make unit", err))
	}
	if out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput(); err != nil {
		t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

func TestRulesAreValid(t *testing.T) {
	promtool(t, "check", "rules", "--lint-fatal", AlertsFile)
}

func TestAlertsFireOnlyOnTheirConditions(t *testing.T) {
	promtool(t, "test", "rules", casesFile)
}

func TestEveryAlertHasACaseAndIsDocumented(t *testing.T) {
	rules, err := ReadRules()
	must(t, err)
	cases, err := os.ReadFile(casesFile)
	must(t, err)
	manual, err := os.ReadFile("../../docs/operations.md")
	must(t, err)
	if len(rules.Alerts()) == 0 {
		t.Fatal("the rules have no alert")
	}
	var want, got []string
	for _, alert := range rules.Alerts() {
		if !strings.Contains(string(cases), fmt.Sprintf("alertname=%q", alert.Name)) {
			t.Errorf("%s fires in no case of %s", alert.Name, casesFile)
		}
		if alert.Annotations["summary"] == "" || alert.Annotations["description"] == "" {
			t.Errorf("%s needs a summary and a description", alert.Name)
		}
		want = append(want, strings.TrimSpace(alert.Name+" "+alert.Labels["severity"]+" "+alert.For))
	}
	for _, row := range regexp.MustCompile("(?m)^\\| `(Tombolo\\w+)` \\| (\\w+) \\| (\\w*)").FindAllStringSubmatch(string(manual), -1) {
		got = append(got, strings.TrimSpace(strings.Join(row[1:], " ")))
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("alerts with their severity and delay (-rules +docs/operations.md):\n%s", d)
	}
}

func TestEveryAlertLinksToItsSection(t *testing.T) {
	rules, err := ReadRules()
	must(t, err)
	manual, err := os.ReadFile("../../docs/troubleshooting.md")
	must(t, err)
	var links []string
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)`).FindAllStringSubmatch(string(manual), -1) {
		links = append(links, "https://tombolo-dev.github.io/tombolo/troubleshooting/#"+strings.ReplaceAll(strings.ToLower(heading[1]), " ", "-"))
	}
	for _, alert := range rules.Alerts() {
		if link := alert.Annotations["runbook_url"]; !slices.Contains(links, link) {
			t.Errorf("the runbook_url of %s is %q, want a section of docs/troubleshooting.md", alert.Name, link)
		}
	}
}

// TestDashboardQueriesParse passes the queries to promtool as recording rules.
func TestDashboardQueriesParse(t *testing.T) {
	dashboard, err := ReadDashboard()
	must(t, err)
	if len(dashboard.Panels) == 0 {
		t.Fatal("the dashboard has no panel")
	}
	var rules strings.Builder
	rules.WriteString("groups:\n- name: dashboard\n  rules:\n")
	ids := map[int]bool{}
	for _, panel := range dashboard.Panels {
		if ids[panel.ID] {
			t.Errorf("panel %q repeats the ID %d", panel.Title, panel.ID)
		}
		ids[panel.ID] = true
		if panel.Type != "row" && (len(panel.Targets) == 0 || panel.Datasource.UID != "${datasource}") {
			t.Errorf("panel %q needs a query and the data source ${datasource}", panel.Title)
		}
		for i, target := range panel.Targets {
			fmt.Fprintf(&rules, "  - {record: panel_%d_%d, expr: %q}\n", panel.ID, i, strings.ReplaceAll(target.Expr, "$__rate_interval", "1m"))
		}
	}
	file := filepath.Join(t.TempDir(), "dashboard.yaml")
	must(t, os.WriteFile(file, []byte(rules.String()), 0o644))
	promtool(t, "check", "rules", file)
}

func TestSelectors(t *testing.T) {
	for expr, want := range map[string][]string{
		`up == 0 and on (job) up`: {"up"},
		`max by (node) (rate(a_total{op!~"x|y"}[5m]) * on (job, pod) group_left (node) b) > 0.1`: {`a_total{op!~"x|y"}`, "b"},
		`histogram_quantile(0.99, sum without (le) (count_bucket)) unless time() - order < 1e3`:  {"count_bucket", "order"},
	} {
		if d := cmp.Diff(want, Selectors(expr)); d != "" {
			t.Errorf("%s (-want +got):\n%s", expr, d)
		}
	}
}
