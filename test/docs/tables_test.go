// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestTableRowsHaveTheCellsOfTheirHeader finds a row that was wrapped like a paragraph, which Markdown does not render as a row.
func TestTableRowsHaveTheCellsOfTheirHeader(t *testing.T) {
	pages, err := filepath.Glob(filepath.Join(repository, "docs", "*.md"))
	if err != nil || len(pages) == 0 {
		t.Fatalf("the pages are %q: %v", pages, err)
	}
	tables := 0
	for _, page := range append(pages, filepath.Join(repository, "README.md")) {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for paragraph := range strings.SplitSeq(string(text), "\n\n") {
			if !strings.HasPrefix(paragraph, "|") {
				continue
			}
			tables++
			rows := strings.Split(strings.TrimSpace(paragraph), "\n")
			for _, row := range rows {
				if !strings.HasPrefix(row, "<!--") && countSeparators(row) != countSeparators(rows[0]) {
					t.Errorf("%s: this row does not match its header: %s", filepath.Base(page), row)
				}
			}
		}
	}
	if tables == 0 {
		t.Error("no table was found")
	}
}

func countSeparators(row string) int { return strings.Count(row, "|") - strings.Count(row, `\|`) }
