// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/host/policy"
)

const (
	configHeader = "apiVersion: kubelet.config.k8s.io/v1\nkind: CredentialProviderConfig\nproviders:\n"
	providerYAML = `- name: a
  apiVersion: credentialprovider.kubelet.k8s.io/v1
  matchImages: ["*.example.com"]
  defaultCacheDuration: 1h
`
	validYAML = configHeader + providerYAML
	validJSON = "\t{\n\t\"apiVersion\": \"kubelet.config.k8s.io\\/v1\", \"kind\": \"CredentialProviderConfig\",\n\t\"providers\": [{\"name\": \"a\"," +
		`"apiVersion": "credentialprovider.kubelet.k8s.io/v1", "matchImages": ["*.example.com"], "defaultCacheDuration": "1h"}]}`
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// install writes files into a new directory that also contains the plugins bin/a and bin/b.
func install(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	files["bin/a"], files["bin/b"] = "#!/bin/sh\n", "#!/bin/sh\n"
	for name, content := range files {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o755))
	}
	return dir
}

// loadNames loads a config and returns the providers' names and the log.
func loadNames(t *testing.T, o Options) (names []string, log string, err error) {
	t.Helper()
	var out bytes.Buffer
	p, err := Load(t.Context(), o, clock.RealClock{}, slog.New(slog.NewTextHandler(&out, nil)))
	if err != nil {
		return nil, "", err
	}
	defer p.Close()
	for _, plugin := range p.plugins {
		names = append(names, plugin.config.Name)
	}
	return names, out.String(), nil
}

func optionsIn(dir string) Options {
	return Options{Config: filepath.Join(dir, "config"), BinDir: filepath.Join(dir, "bin")}
}

func TestLoadAcceptsCommonFileFormats(t *testing.T) {
	inUTF16 := func(order unicode.Endianness, text string) string {
		encoded, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(text, "\n", "\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		return encoded
	}
	for name, content := range map[string]string{
		"YAML":             validYAML,
		"v1beta1":          strings.ReplaceAll(validYAML, "/v1", "/v1beta1"),
		"v1alpha1":         strings.ReplaceAll(validYAML, "/v1", "/v1alpha1"),
		"BOM and CRLF":     "\ufeff" + strings.ReplaceAll(validYAML, "\n", "\r\n"),
		"UTF-16LE":         inUTF16(unicode.LittleEndian, validYAML),
		"UTF-16BE":         inUTF16(unicode.BigEndian, validYAML),
		"JSON in UTF-16":   inUTF16(unicode.LittleEndian, validJSON),
		"empty documents":  "# ECR\n---\n" + validYAML + "---\n# end\n",
		"JSON with tabs":   validJSON,
		"JSON with a BOM":  "\ufeff" + validJSON,
		"quoted zero":      strings.Replace(validYAML, "1h", `"0"`, 1),
		"args, env, alias": validYAML + "  args: [&x get]\n  env: [{name: A, value: *x}, {name: B}]\n",
	} {
		names, _, err := loadNames(t, optionsIn(install(t, map[string]string{"config": content})))
		if err != nil || !slices.Equal(names, []string{"a"}) {
			t.Errorf("%s: got %q, %v", name, names, err)
		}
	}
}

func TestLoadMergesFilesAndDocumentsInOrder(t *testing.T) {
	second := strings.Replace(validYAML, "name: a", "name: b", 1)
	for name, files := range map[string]map[string]string{
		"documents": {"config": second + "---\n" + validYAML},
		"directory": {
			"config/10.yml": second, "config/20.json": validJSON, "config/30.yaml": "# disabled\n",
			"config/20.json.bak": validJSON, "config/.#10.yml": "?", "config/old.yaml/a.yaml": validYAML,
		},
	} {
		names, _, err := loadNames(t, optionsIn(install(t, files)))
		if err != nil || !slices.Equal(names, []string{"b", "a"}) {
			t.Errorf("%s: got %q, %v", name, names, err)
		}
	}
}

func TestLoadNamesTheInvalidField(t *testing.T) {
	edit := func(from, to string) string { return strings.Replace(validYAML, from, to, 1) }
	for _, c := range []struct{ config, want string }{
		{"", "providers is empty"},
		{"[]", `kind "": must be CredentialProviderConfig`},
		{edit("kind: Cred", "kind: KubeletCred"), "must be CredentialProviderConfig"},
		{edit("config.k8s.io/v1", "config.k8s.io/v2"), `apiVersion "kubelet.config.k8s.io/v2": must be one of`},
		{edit("kubelet.k8s.io/v1", "kubelet.k8s.io/v2"), "providers[0].apiVersion"},
		{edit("name: a", "name: ../bin/a"), `providers[0].name "../bin/a": must be the name of a file`},
		{edit("name: a", "name: missing"), "install the plugin on the host"},
		{edit("matchImages", "matchimages"), `unknown field "providers[0].matchimages"`},
		{edit(`["*.example.com"]`, "[]"), "providers[0].matchImages is empty"},
		{edit(`["*.example.com"]`, "[*.example.com]"), "quote patterns that start with *"},
		{edit("*.example.com", "example.com:*"), "providers[0].matchImages[0]"},
		{edit("1h", "1d"), "providers[0].defaultCacheDuration: must be a duration"},
		{edit("1h", "0"), "providers[0].defaultCacheDuration: must be a duration"},
		{edit("1h", "-1h"), "providers[0].defaultCacheDuration: must be a duration"},
		{edit("  defaultCacheDuration: 1h\n", ""), "providers[0].defaultCacheDuration: must be a duration"},
		{validYAML + "  name: b\n", `"name" already set`},
		{validYAML + "  env: [{name: A, value: 1}]\n", "env.value of type string: correct the value's type, and quote numbers"},
		{validYAML + "  env: [{value: x}]\n", "providers[0].env[0].name"},
		{validYAML + "  tokenAttributes: {serviceAccountTokenAudience: x}\n", "providers[0].tokenAttributes is not supported: remove it"},
		{validYAML + providerYAML, `providers[1].name "a" is already in use`},
		{validYAML + strings.Repeat("#", maxConfigBytes), "at most 1 MiB"},
	} {
		_, _, err := loadNames(t, optionsIn(install(t, map[string]string{"config": c.config})))
		if err == nil || !strings.Contains(err.Error(), c.want) || !strings.HasPrefix(err.Error(), "--image-credential-provider-") {
			t.Errorf("got %v, want the flag and %q", err, c.want)
		}
	}
}

func TestLoadRejectsInvalidPaths(t *testing.T) {
	dir := install(t, map[string]string{"config": validYAML})
	must(t, os.Chmod(filepath.Join(dir, "bin/a"), 0o644))
	valid := optionsIn(dir)
	for want, o := range map[string]Options{
		"set both or neither": {Config: valid.Config},
		"no such file":        {Config: valid.Config + "x", BinDir: valid.BinDir},
		"contains no config":  {Config: valid.BinDir, BinDir: valid.BinDir},
		"executable file":     valid,
	} {
		if _, _, err := loadNames(t, o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestLoadWarnsAboutPatternsThatNeverMatch(t *testing.T) {
	for pattern, want := range map[string]bool{
		"https://example.com": true, "example.com/*": true, "example.com/app:v1": true, "": true,
		"*.example.com:5000/team": false, "[::1]:5000": false,
	} {
		_, log, err := loadNames(t, optionsIn(install(t, map[string]string{"config": strings.Replace(validYAML, "*.example.com", pattern, 1)})))
		if got := strings.Contains(log, "matches no image"); err != nil || got != want {
			t.Errorf("%q: warned = %v, error %v", pattern, got, err)
		}
	}
}

func TestLoadRejectsFilesThatPodsMayReplace(t *testing.T) {
	dir := install(t, map[string]string{"config": validYAML, "shared/file": ""})
	must(t, os.Symlink("../bin", filepath.Join(dir, "shared/bin")))
	for _, c := range []struct {
		allowed, binDir string
		rejected        bool
	}{
		{"{path: DIR/bin}", "bin", true},
		{"{path: DIR/config}", "bin", true},
		{"{path: DIR/shared}", "shared/bin", true},
		{"{path: DIR/bin}", "shared/bin", true},
		{"{path: DIR/shared}", "bin", false},
		{"{path: DIR, readOnly: true}", "bin", false},
		{"{path: /}", "bin", false},
	} {
		file := filepath.Join(t.TempDir(), "policy.yaml")
		text := "apiVersion: " + policy.APIVersion + "\nkind: HostPolicy\nallow: {hostPaths: [" + strings.ReplaceAll(c.allowed, "DIR", dir) + "]}\n"
		must(t, os.WriteFile(file, []byte(text), 0o644))
		rules, err := policy.Load(file, policy.Dirs{Pods: "/var/lib/tombolo/pods", Logs: "/var/log/pods"})
		must(t, err)
		_, _, err = loadNames(t, Options{Config: filepath.Join(dir, "config"), BinDir: filepath.Join(dir, c.binDir), Policy: rules})
		if (err != nil) != c.rejected || err != nil && !strings.Contains(err.Error(), "allow.hostPaths") {
			t.Errorf("%s with plugins in %s: got %v", c.allowed, c.binDir, err)
		}
	}
}
