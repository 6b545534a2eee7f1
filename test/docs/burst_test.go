// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/prereq"
)

// TestBurstGuideRendersItsPool passes the flags of the guide's helm commands to helm template: for a new release, and for the README's.
func TestBurstGuideRendersItsPool(t *testing.T) {
	burst := parseValues(t, findBlock(t, burstGuide, "# burst.yaml"))
	both := parseValues(t, findBlock(t, readme, "# deploy/pool.yaml"))
	both.Pools = append(both.Pools, burst.Pools...)
	for verb, content := range map[string]poolValues{"install": burst, "upgrade": both} {
		t.Run(verb, func(t *testing.T) {
			text, err := yaml.Marshal(content)
			if err != nil {
				t.Fatal(err)
			}
			file := filepath.Join(t.TempDir(), "values.yaml")
			if err := os.WriteFile(file, text, 0o600); err != nil {
				t.Fatal(err)
			}
			_, rest, _ := strings.Cut(findBlock(t, burstGuide, helmLine(verb)).Text, "\n")
			flags := strings.Fields(strings.ReplaceAll(rest, "'", ""))
			flags[slices.Index(flags, "--values")+1] = file
			image := chart.ImageValues()
			t.Chdir(repository) // the command names the driver by a relative path
			out, err := chart.Helm(t.Context(), append([]string{"template", "tombolo", "charts/tombolo", "--values", image}, flags...)...)
			if errors.Is(err, chart.ErrNoHelm) {
				prereq.Missing(t, err)
			}
			if err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(out, "tombolo-burst-driver") {
				t.Error("the pool burst has no driver")
			}
		})
	}
}

// poolValues are the chart values that the README and the burst guide set.
type poolValues struct {
	Pools []map[string]any `json:"pools"`
}

func parseValues(t *testing.T, b Block) poolValues {
	t.Helper()
	var parsed poolValues
	if err := yaml.UnmarshalStrict([]byte(b.Text), &parsed); err != nil {
		t.Fatalf("%s: %v", b.Name(), err)
	}
	return parsed
}

// findBlock returns the block of a document that has the first line.
func findBlock(t *testing.T, file, first string) Block {
	t.Helper()
	for _, b := range blocks(t) {
		if b.Key() == (Key{file, first}) {
			return b
		}
	}
	t.Fatalf("%s has no block that begins with %q", file, first)
	return Block{}
}
