// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build compat

package compat

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	"github.com/tombolo-dev/tombolo/test/chart"
)

// scenario is an entry of testdata/chart-scenarios.yaml.
type scenario struct {
	// Files are values files in the release's test/chart/testdata.
	Files []string `json:"files"`
	Set   []string `json:"set"`
	Flags []string `json:"flags"`
	// ReuseValues replaces the chart's defaults with the released ones, as helm upgrade --reuse-values does.
	ReuseValues bool `json:"reuseValues"`
}

var chartVersions = regexp.MustCompile(`(?m)^(version|appVersion): .*$`)

func readFile(t *testing.T, elements ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(elements...))
	must(t, err)
	return data
}

// copyChart returns a copy of a tree's chart with a fixed version, which appears in labels and image tags.
func copyChart(t *testing.T, tree string) string {
	t.Helper()
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS(filepath.Join(tree, chartDir))))
	metadata := chartVersions.ReplaceAll(readFile(t, dir, "Chart.yaml"), []byte("$1: 1.0.0"))
	must(t, os.WriteFile(filepath.Join(dir, "Chart.yaml"), metadata, 0o600))
	return dir
}

// args returns the arguments of helm template, with the values of the release in tree.
func (s scenario) args(tree string) []string {
	args := slices.Concat([]string{"template", "shore", ".", "--namespace=tombolo", "--kube-version=1.34.0"}, s.Flags)
	for _, file := range s.Files {
		args = append(args, "--values", filepath.Join(tree, "test/chart/testdata", file))
	}
	for _, set := range s.Set {
		args = append(args, "--set", set)
	}
	return args
}

func parseRendering(t *testing.T, manifests string) rendering {
	t.Helper()
	objects, err := chart.Objects(manifests)
	must(t, err)
	r := rendering{}
	for _, object := range objects {
		data, err := object.MarshalJSON()
		must(t, err)
		name := object.GetKind() + " " + path.Join(object.GetNamespace(), object.GetName())
		if hook := object.GetAnnotations()["helm.sh/hook"]; hook != "" {
			name = hook + " hook " + name
		}
		r[name] = sets.New(flatten("", data)...)
	}
	return r
}

func defaultsOf(t *testing.T, dir string) []string {
	t.Helper()
	data, err := yaml.YAMLToJSON(readFile(t, dir, "values.yaml"))
	must(t, err)
	return flatten("", data)
}

// baseline is the behavior of the released chart for some arguments of helm.
type baseline struct {
	args     []string
	objects  rendering
	defaults []string
}

func newBaseline(t *testing.T, dir string, args []string) baseline {
	t.Helper()
	return baseline{args: args, objects: parseRendering(t, mustRun(t, dir, "helm", args...)), defaults: defaultsOf(t, dir)}
}

// diff returns how the chart in the directory current differs from the baseline.
func (b baseline) diff(t *testing.T, current string) []string {
	t.Helper()
	after, err := run(t, current, "helm", b.args...)
	if err != nil {
		return []string{"! " + strings.Join(strings.Fields(err.Error()), " ")}
	}
	changes := diffRenderings(b.objects, parseRendering(t, after))
	return append(changes, diffDefaults(b.defaults, defaultsOf(t, current))...)
}

func TestChartBehavior(t *testing.T) {
	var scenarios map[string]scenario
	must(t, yaml.UnmarshalStrict(readFile(t, "testdata/chart-scenarios.yaml"), &scenarios))
	var exceptions []exception
	must(t, yaml.UnmarshalStrict(readFile(t, "testdata/chart-changes.yaml"), &exceptions))
	tree := releasedTree(t)
	old := copyChart(t, tree)

	var mu sync.Mutex
	changes := map[string][]string{}
	t.Run("render", func(t *testing.T) {
		for name, s := range scenarios {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				current := copyChart(t, currentTree)
				if s.ReuseValues {
					must(t, os.WriteFile(filepath.Join(current, "values.yaml"), readFile(t, old, "values.yaml"), 0o600))
				}
				found := newBaseline(t, old, s.args(tree)).diff(t, current)
				mu.Lock()
				defer mu.Unlock()
				changes[name] = found
			})
		}
	})
	if len(changes) < len(scenarios) {
		t.Skip("the list of changes can be checked only against all scenarios")
	}
	if problems := judgeChanges(changes, exceptions); len(problems) > 0 {
		t.Errorf("restore the released behavior, or update testdata/chart-changes.yaml:\n%s", strings.Join(problems, "\n"))
	}
}

func TestChartBehaviorDetectsEachKindOfChange(t *testing.T) {
	tree := releasedTree(t)
	old := newBaseline(t, copyChart(t, tree), scenario{Files: []string{"autoscale.yaml"}}.args(tree))
	for name, c := range map[string]struct{ file, from, to, want string }{
		"Service type":       {"templates/_link.tpl", `{{ default "LoadBalancer" $service.type }}`, "NodePort", `.spec.type="NodePort"`},
		"Service port":       {"templates/_link.tpl", "default 8470", "default 443", ".spec.ports[link].port=443"},
		"Service annotation": {"templates/_link.tpl", "toYaml $annotations", `toYaml (dict "scheme" "public")`, ".annotations.scheme="},
		"selector":           {"templates/autoscaler.yaml", `"tombolo.dev/autoscaler"`, `"scaler"`, ".spec.selector.matchLabels.scaler="},
		"hook event":         {"templates/uninstall.yaml", "pre-delete", "pre-upgrade", "+ pre-upgrade hook Job"},
		"hook policy":        {"templates/uninstall.yaml", ",hook-succeeded", "", "hook-delete-policy="},
		"unrendered default": {"values.yaml", "interval: 30s", "interval: 1m", `+ default .metrics.serviceMonitor.interval="1m"`},
		"template default":   {"templates/autoscaler.yaml", `dig "max" .size`, `dig "max" 1`, `.args[]="--max=1"`},
		"removed object":     {"templates/autoscaler.yaml", "if $.Values.networkPolicy.enabled", "if false", "- NetworkPolicy"},
		"rejected values":    {"templates/_validate.tpl", "if gt $max", "if ge $max", "each machine needs a slot"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			changed := copyChart(t, tree)
			text := strings.ReplaceAll(string(readFile(t, changed, c.file)), c.from, c.to)
			must(t, os.WriteFile(filepath.Join(changed, c.file), []byte(text), 0o600))
			problems := judgeChanges(map[string][]string{name: old.diff(t, changed)}, nil)
			if !strings.Contains(strings.Join(problems, "\n"), c.want) {
				t.Errorf("got %q, want a problem with %q", problems, c.want)
			}
		})
	}
}

func TestChartExceptions(t *testing.T) {
	changes := map[string][]string{"eks": {"+ Service a"}, "gke": {"+ Service a"}}
	for want, e := range map[string]exception{
		"":                         {Reason: "needed", Changes: []string{"+ Service *"}},
		"stale entry: + Service b": {Reason: "needed", Changes: []string{"+ Service a", "+ Service b"}},

		`the entry for ["+ Service a"] has no reason`: {Changes: []string{"+ Service a"}},
		"unlisted change: + Service a (scenario eks)": {Reason: "needed", Except: []string{"eks"}, Changes: []string{"+ Service a"}},
		"unlisted change: + Service a (scenario gke)": {Reason: "needed", Only: []string{"eks"}, Changes: []string{"+ Service a"}},
	} {
		if got := strings.Join(judgeChanges(changes, []exception{e}), "\n"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
