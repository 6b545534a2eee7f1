// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// chartWithUpgradeNotes returns a copy of the chart that renders the notes on upgrades as a manifest. Only helm template accepts
// --kube-version, and it prints no notes.
func chartWithUpgradeNotes(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(chartDir)); err != nil {
		t.Fatal(err)
	}
	manifest := []byte(`notes: {{ include "tombolo.poolUpgradeNotes" . | quote }}`)
	if err := os.WriteFile(filepath.Join(dir, "templates", "notes.yaml"), manifest, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestPoolBatchAndUpgradeTimeout(t *testing.T) {
	needHelm(t)
	dir := chartWithUpgradeNotes(t)
	for _, c := range []struct {
		version, values, batch, timeout string
		faulty                          bool
	}{
		{version: "1.37.0", values: "pools[0].size=9"},
		{version: "1.37.0", values: "pools[0].size=19", timeout: "9m"},
		{version: "1.37.0", values: "pools[0].size=20", batch: "2", timeout: "6m"},
		{version: "1.37.0-eks-1", values: "pools[0].size=1000", batch: "100", timeout: "6m"},
		{version: "1.37.0", values: "pools[0].size=100,pools[0].maxUnavailable=1", timeout: "36m"},
		{version: "1.37.0", values: "pools[0].size=4,pools[0].maxUnavailable=9", batch: "4"},
		{version: "1.36.2", values: "pools[0].size=100,pools[0].maxUnavailable=9", timeout: "36m"},
		{version: "1.35.4-gke.1", values: "pools[0].size=100,pools[1].name=more,pools[1].size=30", timeout: "36m"},
		{version: "1.35.3+k3s1", values: "pools[0].size=30", timeout: "12m", faulty: true},
		{version: "1.34.9", values: "pools[0].size=1"},
	} {
		out, err := Helm(t.Context(), "template", dir, "--kube-version", c.version, "--set", "pools[0].name=burst,"+c.values,
			"--show-only", "templates/pool.yaml", "--show-only", "templates/notes.yaml")
		if err != nil {
			t.Fatal(err)
		}
		for prefix, want := range map[string]string{"maxUnavailable: ": c.batch, "--timeout ": c.timeout} {
			found := regexp.MustCompile(prefix + `\w+`).FindString(out)
			if got := strings.TrimPrefix(found, prefix); got != want {
				t.Errorf("%s on %s: %s%q, want %q", c.values, c.version, prefix, got, want)
			}
		}
		if got := strings.Contains(out, "delete the pools' unready pods"); got != c.faulty {
			t.Errorf("%s: the notes warn about rollbacks: %t", c.version, got)
		}
	}
}
