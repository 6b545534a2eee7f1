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

func TestMalformedValueGetsARemedy(t *testing.T) {
	needHelm(t)
	for set, want := range map[string]string{
		"pools[0].endpoint=pool.example.com":             `/pools/0/endpoint is "pool.example.com"; set HOST:PORT`,
		"pools[0].endpoint=https://pool.example.com":     "wss://HOST",
		"pools[0].endpoint=":                             `/pools/0/endpoint is ""`,
		"pools[1].name=Shops,pools[1].size=1":            `/pools/1/name is "Shops"; set a name of lowercase letters`,
		"pools[0].releaseAfter=7d":                       "in the units h, m and s",
		"pools[0].joinValidity=30d":                      "minutes or hours",
		"pools[0].sourceCIDRs={192.0.2.0/24,192.0.2.1}":  `/pools/0/sourceCIDRs/1 is "192.0.2.1"; set a CIDR`,
		"pools[0].taints={site=berlin}":                  "KEY[=VALUE]:EFFECT",
		"pools[0].labels.site=Berlin Mitte":              `/pools/0/labels/site is "Berlin Mitte"; set a label value`,
		"pools[0].labels.my site=berlin":                 `a key of /pools/0/labels is "my site"; set a name`,
		"pools[0].capacity.memory=8GB":                   "such as 8Gi",
		"pools[0].ingress.host=https://pool.example.com": "without a scheme",
		"nodes[0].name=a,nodes[0].link=192.0.2.1":        "tls://HOST:PORT",
		"kubeletAPI.clientCA=ca.crt":                     "--set-file",
	} {
		t.Run(set, func(t *testing.T) {
			t.Parallel()
			_, err := Template(t.Context(), release("", "pools[0].name=burst,pools[0].size=1", set))
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want an error with %q", err, want)
			}
		})
	}
}

func TestMalformedValueFailsHelmLint(t *testing.T) {
	needHelm(t)
	out, err := Helm(t.Context(), "lint", "--values", ImageValues(), "--set", "pools[0].name=burst,pools[0].size=1,pools[0].endpoint=a", chartDir)
	if err == nil || !strings.Contains(out+err.Error(), "set HOST:PORT") {
		t.Errorf("got %v, want a failure with the remedy:\n%s", err, out)
	}
}

// schemaAt returns the schema of a path of values-formats.yaml, or nil.
func schemaAt(schema map[string]any, path string) map[string]any {
	for step := range strings.SplitSeq(path, ".") {
		fields, _ := schema["properties"].(map[string]any)
		inner := fields[step]
		switch {
		case step == "KEY" && schema["type"] == "object":
			inner = schema
		case step == "*" && schema["items"] != nil:
			inner = schema["items"]
		case step == "*":
			inner = schema["additionalProperties"]
		}
		schema, _ = inner.(map[string]any)
	}
	return schema
}

// A mistyped path would silently check nothing.
func TestEachFormatBelongsToAValue(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(chartDir, "templates", "values-formats.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	schema, lists := readSchema(t), regexp.MustCompile(`- values: \[([^\]]+)\]`).FindAllStringSubmatch(string(text), -1)
	if len(lists) == 0 {
		t.Fatal("the template has no format")
	}
	for _, list := range lists {
		for path := range strings.FieldsSeq(strings.ReplaceAll(list[1], ",", " ")) {
			if schemaAt(schema, path) == nil {
				t.Errorf("values.schema.json has no value %s", path)
			}
		}
	}
}
