// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build compat

package compat

import (
	"go/ast"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"
)

// snakeCase matches metric names, the suffixes of composed names, and label names and values of more than one word.
var snakeCase = regexp.MustCompile(`^[a-z0-9]*(_[a-z0-9]+)+$`)

// TestMetricNames compares source code, because a scrape omits every metric vector that has no samples yet.
func TestMetricNames(t *testing.T) {
	old := documentedMetricNames(t, releasedTree(t))
	if !old.HasAll("kubelet_pleg_relist_duration_seconds", "tombolo_host_up", "container_cpu_usage_seconds_total") {
		t.Fatalf("known metrics were not found in the release: %v", sets.List(old))
	}
	for _, name := range sets.List(old.Difference(metricNames(t, currentTree))) {
		t.Errorf("the released metric or label %s is missing", name)
	}
}

// documentedMetricNames returns those of a tree's metricNames that its metrics reference shows.
func documentedMetricNames(t *testing.T, tree string) sets.Set[string] {
	t.Helper()
	reference, err := os.ReadFile(filepath.Join(tree, "docs/metrics.md"))
	must(t, err)
	names := metricNames(t, tree)
	maps.DeleteFunc(names, func(name string, _ sets.Empty) bool { return !strings.Contains(string(reference), name) })
	return names
}

// metricNames returns the snake_case string literals in the product files that import the Prometheus client, each prefixed with
// the Namespace that its file sets. Of the other files, it returns the constants, because a pure package may define a label's values.
func metricNames(t *testing.T, tree string) sets.Set[string] {
	t.Helper()
	names := sets.New[string]()
	for _, file := range productFiles(t, tree) {
		if slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool {
			return stringValue(i.Path) == "github.com/prometheus/client_golang/prometheus"
		}) {
			names.Insert(metricNamesIn(file)...)
			continue
		}
		for _, declaration := range file.Decls {
			if constants, ok := declaration.(*ast.GenDecl); ok && constants.Tok == token.CONST {
				names.Insert(metricNamesIn(constants)...)
			}
		}
	}
	return names
}

func metricNamesIn(root ast.Node) (names []string) {
	prefix := ""
	ast.Inspect(root, func(node ast.Node) bool {
		if field, ok := node.(*ast.KeyValueExpr); ok {
			if key, ok := field.Key.(*ast.Ident); ok && key.Name == "Namespace" && stringValue(field.Value) != "" {
				prefix = stringValue(field.Value) + "_"
			}
		}
		if text := stringValue(node); snakeCase.MatchString(text) {
			names = append(names, prefix+text)
		}
		return !isLogCall(node) && !isEnvLookup(node)
	})
	return names
}

// isEnvLookup reports whether node reads an environment variable, such as https_proxy.
func isEnvLookup(node ast.Node) bool {
	call, ok := node.(*ast.CallExpr)
	if !ok {
		return false
	}
	function, ok := call.Fun.(*ast.Ident)
	return ok && function.Name == "env"
}

// isLogCall reports whether node calls a logger, whose keys are in snake case as well.
func isLogCall(node ast.Node) bool {
	call, ok := node.(*ast.CallExpr)
	if !ok {
		return false
	}
	method, ok := call.Fun.(*ast.SelectorExpr)
	return ok && slices.Contains([]string{"Debug", "Info", "Warn", "Error", "With"}, method.Sel.Name)
}

// stringValue returns the value of a string literal, or "" for any other node.
func stringValue(node ast.Node) string {
	literal, ok := node.(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return ""
	}
	text, _ := strconv.Unquote(literal.Value) // the parser has validated the literal
	return text
}
