// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"fmt"
	"strings"
	"testing"
	"unicode"

	"github.com/containerd/errdefs"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"sigs.k8s.io/yaml"
)

// TestValidFilesLoadAsInTheFirstRelease compares the decoder with the library call that the first release used.
func TestValidFilesLoadAsInTheFirstRelease(t *testing.T) {
	const rules = header + "allow:\n  privileged: true\n  capabilities:\n  - NET_ADMIN\n"
	utf16 := "\xff\xfe"
	for _, c := range rules {
		utf16 += string(c) + "\x00"
	}
	for name, text := range map[string]string{
		"BOM":                "\ufeff" + rules,
		"BOM and marker":     "\ufeff---\n" + rules,
		"UTF-16":             utf16,
		"CRLF":               strings.ReplaceAll("---\n"+rules+"---\n", "\n", "\r\n"),
		"leading marker":     "# comment\n---\n" + rules,
		"directive":          "%YAML 1.1\n---\n" + rules,
		"trailing markers":   rules + "---\n# comment\n---",
		"end marker":         rules + "...\n",
		"JSON":               "{\n\t\"apiVersion\": \"tombolo.dev/v1alpha1\",\n\t\"kind\": \"HostPolicy\",\n\t\"allow\": {\"privileged\": true}\n}",
		"capabilities":       header + `allow: {capabilities: [CAP_NET_ADMIN, NET_ADMIN, NET_ADMIN, ALL, CAP_BPF, "*"]}`,
		"YAML 1.1 booleans":  header + "allow: {privileged: yes, hostPaths: [{path: /a, readOnly: On}, {path: /b, readOnly: n}]}",
		"tags":               header + "allow: {privileged: !!bool true, devices: [!!str /dev/fuse]}",
		"keys in other case": header + "Allow: {hostpaths: [{Path: /a, readonly: true}]}",
		"empty values":       header + "allow:\n  privileged:\n  devices: ~\n  hostPaths: []\n  network:\n",
		"no rules":           header + "allow:\n",
		"anchors":            header + "allow: {devices: [&d /dev/snd], hostPaths: [{<<: &ro {readOnly: true}, path: *d}, {<<: [*ro], path: /b}]}",
		"block scalar":       header + "allow:\n  devices:\n  - >-\n    /dev/fuse\n",
		"at the size limit":  rules + strings.Repeat("#", maxFileBytes-len(rules)),
	} {
		t.Run(name, func(t *testing.T) {
			var want file
			if err := yaml.UnmarshalStrict([]byte(text), &want); err != nil {
				t.Fatal(err)
			}
			for i, name := range want.Allow.Capabilities {
				want.Allow.Capabilities[i] = capability(name)
			}
			p, err := Parse([]byte(text), Dirs{})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(want.Allow, p.allow, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestErrorsNameEveryProblem(t *testing.T) {
	var manyKeys strings.Builder
	for i := range 90_000 {
		fmt.Fprintf(&manyKeys, "k%d: 1\n", i)
	}
	for name, tt := range map[string]struct {
		text string
		want []string
	}{
		"all at once": {"allow:\n  capabilities: [NET_ADMN]\n  hostPaths: [{path: /a, readOnly: true, readonly: false}]\n---\nallow: {}\n", []string{
			"line 6: a second YAML document", `allow.capabilities[0] "NET_ADMN": unknown capability (did you mean NET_ADMIN?)`,
			`line 5: allow.hostPaths[0]: keys "readOnly" and "readonly" differ only by case`}},
		"document after an empty one": {"---\n---\nallow: {}", []string{"second YAML document"}},
		"broken second document":      {"---\n{", []string{"yaml: line"}},
		"capability spellings":        {"allow: {capabilities: [CAP_SYS_TIM, net_raw, CAP_]}", []string{"mean SYS_TIME?", "mean NET_RAW?", `[2] "CAP_"`}},
		"duplicate key":               {"allow: {}\nallow: {}", []string{`line 4: the document: duplicate key "allow", first set in line 3`}},
		"case at the top":             {"Kind: HostPolicy", []string{`keys "kind" and "Kind"`}},
		"case through a merge":        {"allow: {hostPaths: [{<<: {readonly: false}, path: /a, readOnly: true}]}", []string{"differ only by case"}},
		"unknown keys":                {"allow: {hostPort: [1], network: {install: true}}", []string{"mean hostPorts?", `allow.network: unknown key "install"`}},
		"types": {`allow: {privileged: "yes", devices: /dev, hostPaths: [/a], hostPorts: [{min: 1}]}`, []string{
			"allow.privileged: must be true or false", "allow.devices: must be a list", "allow.hostPaths[0]: must be a mapping", "allow.hostPorts[0]: must be a single"}},
		"ports": {`allow: {hostPorts: [0, 65536, 90-80, 80-, -1, 1.5, http, "*", 1-2-3]}`, []string{
			`hostPorts[0] "0"`, "hostPorts[1]", "hostPorts[2]", "hostPorts[3]", "hostPorts[4]", "hostPorts[5]", "hostPorts[6]", "hostPorts[7]", "hostPorts[8]"}},
		"network":            {`allow: {network: {hostInbound: true, nodePorts: [30000-32767, 70000]}}`, []string{"without allow.network.inbound", "network.nodePorts[1]"}},
		"sysctls and types":  {`allow: {unsafeSysctls: ["net.*.x", ""], seLinuxTypes: ["a:b"]}`, []string{"unsafeSysctls[0]", "unsafeSysctls[1]", "seLinuxTypes[0]"}},
		"control characters": {`allow: {"a\nb\e[2J": 1, devices: ["\e\u009b"]}`, []string{`"a\nb\x1b[2J"`, `"\x1b\u009b"`}},
		"long value":         {"allow: {capabilities: [" + strings.Repeat("A", 500_000) + "]}", []string{`A…"`}},
		"many keys":          {manyKeys.String(), []string{`unknown key "k0"`, "and 89980 more problems"}},
		"alias bomb":         {"allow: {devices: [&a /" + strings.Repeat("a", 100_000) + strings.Repeat(",*a", 1000) + "]}", []string{"aliases expand"}},
		"alias cycle":        {"allow: &a {<<: *a}", []string{"nested too deeply"}},
		"too large":          {strings.Repeat("#", maxFileBytes), []string{"limit of 1 MiB"}},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Parse([]byte(header+tt.text), Dirs{})
			if !errdefs.IsInvalidArgument(err) {
				t.Fatalf("got %v, want InvalidArgument", err)
			}
			text := err.Error()
			if len(text) > 8<<10 || strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && unicode.IsControl(r) }) {
				t.Fatalf("the error is too long or has control characters: %.500q", text)
			}
			for _, want := range tt.want {
				if !strings.Contains(text, want) {
					t.Errorf("%q is missing from:\n%s", want, text)
				}
			}
		})
	}
}
