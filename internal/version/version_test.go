// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package version

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"testing"

	"github.com/tombolo-dev/tombolo/test/released"
)

var update = flag.Bool("update", false, "write the version to the chart, the Dockerfile and the docs")

func TestDefault(t *testing.T) {
	for module, want := range map[string]string{
		"":                                   Number(),
		"(devel)":                            Number(),
		"v1.2.3":                             "v1.2.3",
		"v1.2.3-rc.1":                        "v1.2.3-rc.1",
		"v0.0.0-20261201000000-0123456789ab": Number() + "-g01234567",
		"v0.4.1-0.20261201000000-0123456789ab+dirty": Number() + "-g01234567-dirty",
	} {
		if got := Default(&debug.BuildInfo{Main: debug.Module{Version: module}}); got != want {
			t.Errorf("the module version %q results in %q, want %q", module, got, want)
		}
	}
}

func TestSkewSpansOneRelease(t *testing.T) {
	if last := released.Last().Version; OldestHost != last {
		t.Errorf("OldestHost is %s, but the last release is %s", OldestHost, last)
	}
}

func TestFilesStateTheVersion(t *testing.T) {
	for _, tc := range []struct {
		globs []string
		// prefix matches the text before a version.
		prefix string
	}{
		{[]string{"charts/tombolo/Chart.yaml"}, `^version: |^appVersion: `},
		{[]string{"Dockerfile"}, `\bVERSION=`},
		{
			[]string{"*.md", "docs/*.md", "charts/*/*.md", "deploy/*/*.md"},
			`\bVERSION=|charts/tombolo[\s\\]+--version[ =]|/tombolo,?\s+tag: |/tombolo:`,
		},
	} {
		pattern := regexp.MustCompile(`(?m)(` + tc.prefix + `)(v?\d+\.\d+\.\d+(?:-[\w.-]*\w)?)`)
		found := 0
		for _, glob := range tc.globs {
			paths, err := filepath.Glob(filepath.Join("../..", glob))
			must(t, err)
			for _, path := range paths {
				found += checkFile(t, path, pattern)
			}
		}
		if found == 0 {
			t.Errorf("nothing in %v matches %s", tc.globs, pattern)
		}
	}
}

// checkFile checks or updates the versions in a file, and returns their number. The pattern captures a prefix and a version.
func checkFile(t *testing.T, path string, pattern *regexp.Regexp) int {
	t.Helper()
	data, err := os.ReadFile(path)
	must(t, err)
	matches := pattern.FindAllSubmatch(data, -1)
	for _, match := range matches {
		if string(match[2]) == Number() {
			continue
		}
		if *update {
			must(t, os.WriteFile(path, pattern.ReplaceAll(data, []byte("${1}"+Number())), 0o644))
			break
		}
		t.Errorf("%s has %q, want version %s: run go test ./internal/version -update", path, match[0], Number())
	}
	return len(matches)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
