// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	kubeletconfig "k8s.io/kubelet/config/v1"
	"sigs.k8s.io/yaml"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/prereq"
)

const repository = "../.."

func blocks(t *testing.T) []Block {
	t.Helper()
	all, err := All(repository)
	if err != nil {
		t.Fatal(err)
	}
	if len(all) < 40 {
		t.Fatalf("only %d blocks were found", len(all))
	}
	return all
}

func newConformer(t *testing.T) *chart.Conformer {
	t.Helper()
	conformer, err := chart.NewConformer(chart.KubernetesVersions()[0], t.TempDir())
	if errors.Is(err, chart.ErrNoKubeconform) {
		prereq.Missing(t, err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return conformer
}

func TestParseCodeBlocks(t *testing.T) {
	got, err := Parse("x.md", "text\n```sh\ntool -f - <<END\na: 1\nEND\n```\n\n```\nlast\n```\n")
	if err != nil || len(got) != 2 {
		t.Fatalf("%+v, %v", got, err)
	}
	if b := got[0]; b.Line != 2 || b.Language != "sh" || b.First() != "tool -f - <<END" || !slices.Equal(b.HereDocuments(), []string{"a: 1\n"}) {
		t.Errorf("%+v with %q", b, b.HereDocuments())
	}
	if b := got[1]; b.Line != 8 || b.Text != "last\n" || !b.IsShell() || b.HereDocuments() != nil {
		t.Errorf("%+v", b)
	}
	if _, err := Parse("x.md", "```\nopen\n"); err == nil || !strings.Contains(err.Error(), "x.md:1") {
		t.Errorf("a block without an end: %v", err)
	}
}

// TestEveryShellBlockIsTestedOrExempt requires each shell block to have an end-to-end test or a stated reason for having none.
func TestEveryShellBlockIsTestedOrExempt(t *testing.T) {
	run, reasons := Run(), NotRun()
	found := map[Key]bool{}
	for _, b := range blocks(t) {
		if !b.IsShell() {
			continue
		}
		if found[b.Key()] {
			t.Errorf("%s begins like another block of the document", b.Name())
		}
		found[b.Key()] = true
		if (run[b.Key()] == "") == (reasons[b.Key()] == "") {
			t.Errorf("%s: %q must be in one of Run and NotRun", b.Name(), b.First())
		}
	}
	for _, keys := range []map[Key]string{run, reasons} {
		for key := range keys {
			if !found[key] {
				t.Errorf("%v is in no document", key)
			}
		}
	}
}

// TestRegisteredTestsExist checks that the registered end-to-end tests exist. Each of them fails unless it runs all of its blocks.
func TestRegisteredTestsExist(t *testing.T) {
	var files []string
	for _, pattern := range []string{"test/*/*_test.go", "test/e2e/*/*_test.go"} {
		matches, err := filepath.Glob(filepath.Join(repository, pattern))
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, matches...)
	}
	var source strings.Builder
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		source.Write(text)
	}
	for _, test := range Run() {
		if !strings.Contains(source.String(), "\nfunc "+test+"(t *testing.T) {\n") {
			t.Errorf("there is no %s", test)
		}
	}
}

// TestShellBlocksHaveValidSyntax has bash read each block of commands.
func TestShellBlocksHaveValidSyntax(t *testing.T) {
	checked := 0
	for _, b := range blocks(t) {
		if !b.IsShell() {
			continue
		}
		checked++
		cmd := exec.CommandContext(t.Context(), "bash", "-n")
		cmd.Stdin = strings.NewReader(b.Text)
		if out, err := cmd.CombinedOutput(); err != nil || len(out) > 0 {
			t.Errorf("%s: %v: %s", b.Name(), err, out)
		}
	}
	if checked == 0 {
		t.Error("no shell block was found")
	}
}

// TestYAMLBlocksAreValid classifies each YAML block. Settings are checked by tombolo's own tests and values by the chart. The rest must be
// Kubernetes objects or fragments of a pod.
func TestYAMLBlocksAreValid(t *testing.T) {
	conformer := newConformer(t)
	found := map[string]int{}
	for _, b := range blocks(t) {
		texts := b.HereDocuments()
		if b.Language == "yaml" {
			texts = append(texts, b.Text)
		}
		for _, text := range texts {
			kind, err := try(t, conformer, text)
			if err != nil {
				t.Errorf("%s, taken for %s: %v", b.Name(), kind, err)
			}
			found[kind]++
		}
	}
	for _, kind := range []string{settings, values, object, piece} {
		if found[kind] == 0 {
			t.Errorf("there are no %s, so the test shows nothing of them: %v", kind, found)
		}
	}
}

// TestPagesShowTheValuesFileThatTheyInstall keeps the copies of deploy/pool.yaml equal to the file, which the end-to-end tests install.
func TestPagesShowTheValuesFileThatTheyInstall(t *testing.T) {
	const file = "deploy/pool.yaml"
	want, err := os.ReadFile(filepath.Join(repository, file))
	if err != nil {
		t.Fatal(err)
	}
	all := blocks(t)
	for _, page := range []string{readme, tutorial} {
		if !slices.ContainsFunc(all, func(b Block) bool { return b.File == page && b.Text == string(want) }) {
			t.Errorf("%s has no block with the content of %s", page, file)
		}
	}
}

// The kinds of YAML block.
const (
	settings = "settings of tombolo"
	values   = "values of the chart"
	object   = "an object of Kubernetes"
	piece    = "a piece of a pod"
)

func try(t *testing.T, conformer *chart.Conformer, text string) (kind string, err error) {
	t.Helper()
	var content map[string]any
	if err := yaml.UnmarshalStrict([]byte(text), &content); err != nil {
		return "YAML", err
	}
	valueKeys := []string{"nodes", "pools", "nodeDefaults", "poolDefaults", "metrics", "cluster"}
	version, _ := content["apiVersion"].(string)
	switch {
	case strings.HasPrefix(version, "tombolo.dev/"):
		return settings, nil
	case content["kind"] == "CredentialProviderConfig": // kubeconform has no schema for the kubelet's config files
		return object, yaml.UnmarshalStrict([]byte(text), &kubeletconfig.CredentialProviderConfig{})
	case version != "":
		return object, conformer.Check(t.Context(), text)
	case content["datasource_list"] != nil: // package driver tests it
		return "a configuration of cloud-init", nil
	case content["scrape_configs"] != nil: // Debian builds promtool without the discovery of pods, so it cannot check this
		return "a configuration of Prometheus", nil
	case content["ipMasqAgent"] != nil: // TestBesideCilium has them
		return "values of Cilium's chart", nil
	case content["site"] != nil:
		release, example := fmt.Sprint("shop-", content["site"]), filepath.Join(repository, "examples/shop")
		_, err := chart.Helm(t.Context(), "template", release, example, "--values", writeValues(t, text), "--set", "image=shop")
		return values, err
	case slices.ContainsFunc(valueKeys, func(key string) bool { return content[key] != nil }):
		file := writeValues(t, text)
		r := chart.Release{Chart: filepath.Join(repository, "charts/tombolo"), Name: "tombolo", Namespace: "tombolo", Values: []string{file}}
		if strings.HasPrefix(text, "# burst.yaml\n") { // its command passes the script with --set-file
			r.Set = []string{"pools[0].autoscale.driver.script=#!/bin/sh"}
		}
		_, err := chart.Template(t.Context(), r)
		return values, err
	default:
		pod, err := yaml.Marshal(completePod(content))
		if err != nil {
			return piece, err
		}
		return piece, conformer.Check(t.Context(), string(pod))
	}
}

// writeValues returns the path of a new file with the text.
func writeValues(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "values.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// completePod turns fields of a pod template, or of its spec, into a pod.
func completePod(fields map[string]any) map[string]any {
	pod := fields
	spec, isTemplate := fields["spec"].(map[string]any)
	if !isTemplate {
		spec = fields
		pod = map[string]any{"metadata": map[string]any{"name": "x"}, "spec": spec}
	}
	spec["containers"] = []any{map[string]any{"name": "main"}}
	pod["apiVersion"] = "v1"
	pod["kind"] = "Pod"
	return pod
}
