// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var testEndpoint = endpoint{url: "http://127.0.0.1:954", secret: "s3cret"}

const (
	ownersHosts = "ca = \"ca.crt\"\n[host.\"https://cache.example.com\"]\n"
	mirrorHost  = `[host."http://127.0.0.1:954"]`
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func ownerDir(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	return dir
}

// tree returns the content of each file below dir, and "" for anything else.
func tree(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(path string, _ fs.DirEntry, err error) error {
		files[path] = read(dir, path)
		return err
	}))
	return files
}

func read(path ...string) string {
	data, _ := os.ReadFile(filepath.Join(path...))
	return string(data)
}

func testEntries(c Config, rootDir string) *entries {
	return newEntries(c, rootDir, slog.New(slog.DiscardHandler))
}

func mustHold(t *testing.T, e *entries, registry string) (release func()) {
	t.Helper()
	release, err := e.hold(registry, testEndpoint)
	must(t, err)
	return release
}

func TestSharedDirHasEntryOnlyWhileHeld(t *testing.T) {
	dir := ownerDir(t, map[string]string{"_default/hosts.toml": ownersHosts, "_default/ca.crt": "PEM"})
	before, e := tree(t, dir), testEntries(Config{Dir: dir}, "/root")
	first, second := mustHold(t, e, "registry.ci.svc:5000"), mustHold(t, e, "registry.ci.svc:5000")
	first()
	entry := filepath.Join(dir, "registry.ci.svc_5000_")
	if text := read(entry, hostsFile); !strings.HasPrefix(text, ownersHosts) || !strings.Contains(text, mirrorHost) || read(entry, "ca.crt") != "PEM" {
		t.Errorf("the entry lacks the owner's default or the mirror: %v", tree(t, entry))
	}
	if info, err := os.Stat(filepath.Join(entry, hostsFile)); err != nil || info.Mode() != 0o600 {
		t.Errorf("the file with the secret is not private: %v, %v", info, err)
	}
	second()
	if diff := cmp.Diff(before, tree(t, dir)); diff != "" {
		t.Error(diff)
	}
}

func TestSharedDirKeepsOwnersEntries(t *testing.T) {
	dir := ownerDir(t, map[string]string{"ghcr.io/hosts.toml": ownersHosts, "a.example:5000/ca.crt": "PEM", "b.example_5000_/hosts.toml": ""})
	before, e := tree(t, dir), testEntries(Config{Dir: dir}, "/root")
	registries := []string{"a.example:5000", "b.example:5000", "ghcr.io"}
	for _, registry := range registries {
		if _, err := e.hold(registry, testEndpoint); err == nil || !strings.Contains(err.Error(), dir) {
			t.Errorf("%s: got %v, want an error that names the entry", registry, err)
		}
	}
	if diff := cmp.Diff(registries, e.layout.ownerRegistries()); diff != "" {
		t.Error(diff)
	}
	e.close()
	if diff := cmp.Diff(before, tree(t, dir)); diff != "" {
		t.Error(diff)
	}
}

func TestSharedDirClearRemovesOnlyThisHostsLeftovers(t *testing.T) {
	c := Config{Dir: filepath.Join(t.TempDir(), "missing")}
	mustHold(t, testEntries(c, "/other"), "quay.io")
	before := tree(t, c.Dir)
	mustHold(t, testEntries(c, "/root"), "ghcr.io")
	testEntries(c, "/root").clear()
	if diff := cmp.Diff(before, tree(t, c.Dir)); diff != "" {
		t.Error(diff)
	}
}

func TestOverlayAppliesOwnersEntries(t *testing.T) {
	owners := ownerDir(t, map[string]string{
		"ghcr.io/hosts.toml": ownersHosts, "quay.io/hosts.toml": ownersHosts,
		"a.example:5000/ca.crt": "PEM", "a.example:5000/me.cert": "", "a.example:5000/me.key": "",
	})
	before, etc := tree(t, owners), t.TempDir()
	c := Config{Dir: filepath.Join(etc, "certs.d"), OwnerDir: owners}
	must(t, CreateOverlay(c))
	e := testEntries(c, "/root")
	release := mustHold(t, e, "ghcr.io")
	mustHold(t, e, "a.example:5000")
	if text := read(c.Dir, "ghcr.io", hostsFile); !strings.HasPrefix(text, ownersHosts) || !strings.Contains(text, mirrorHost) {
		t.Errorf("the entry of ghcr.io is %q", text)
	}
	const certificates = "ca = [\"ca.crt\"]\nclient = [[\"me.cert\", \"me.key\"]]\n"
	if text := read(c.Dir, "a.example_5000_", hostsFile); !strings.HasPrefix(text, certificates) || read(c.Dir, "a.example_5000_/ca.crt") != "PEM" {
		t.Errorf("the entry with certificates in Docker's layout is %q", text)
	}
	release()
	for _, registry := range []string{"ghcr.io", "quay.io"} {
		if text := read(c.Dir, registry, hostsFile); text != ownersHosts {
			t.Errorf("the entry of %s, which no pull holds, is %q", registry, text)
		}
	}

	if !IsOverlay(c) {
		t.Error("the process after a crash would not recognize the overlay")
	}
	testEntries(c, "/root").clear()
	if target, err := os.Readlink(c.Dir); target != owners {
		t.Errorf("the link points to %q (%v), want the owner's directory", target, err)
	}
	must(t, RemoveOverlay(c))
	if left, _ := listDir(etc); len(left) > 0 || !cmp.Equal(before, tree(t, owners)) {
		t.Errorf("%v is left, and the owner's directory has %v", left, tree(t, owners))
	}
}

func TestOverlayStopsAtFirstError(t *testing.T) {
	o := overlay{Dir: filepath.Join(t.TempDir(), "certs.d"), OwnerDir: t.TempDir()}
	_, err := o.generate([]string{strings.Repeat("x", 300)}, testEndpoint)
	if err == nil || !strings.HasPrefix(err.Error(), "mkdir") || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v, want only the error of Mkdir", err)
	}
	must(t, os.Remove(o.generations())) // fails if a generation is left
	must(t, os.WriteFile(o.generations(), nil, 0o600))
	if err := o.pointTo(o.OwnerDir); err == nil || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v, want only the error of MkdirAll", err)
	}
}

func TestOverlayAddsNoMirrorBeforeOwnersServer(t *testing.T) {
	for text, mirrored := range map[string]bool{
		`server = "https://cache.example.com"`:                           false,
		"\ufeff# site\r\n\t\"server\"='cache.example.com' # ours\r\n":    false,
		`server = "https://docker.io/v2/approved"`:                       false,
		`server = "https://docker.io:5000"`:                              false,
		`capabilities = ["push"]`:                                        false,
		`server = "unterminated`:                                         false,
		`host = {"https://cache.example.com" = {}}`:                      false,
		"\ufeffserver = 'https://registry-1.docker.io/'\r\n":             true,
		"server = 'Docker.io:443/v2'\n" + ownersHosts:                    true,
		`# server = "https://cache.example.com"`:                         true,
		"[host.'https://cache.example.com'.header]\nserver = 'a header'": true,
	} {
		for _, name := range []string{"docker.io", defaultEntry} {
			c := Config{Dir: filepath.Join(t.TempDir(), "certs.d"), OwnerDir: ownerDir(t, map[string]string{name + "/hosts.toml": text})}
			must(t, CreateOverlay(c))
			e := testEntries(c, "/root")
			_, err := e.hold("docker.io", testEndpoint)
			if (err == nil) != mirrored || strings.Contains(read(c.Dir, "docker.io", hostsFile), mirrorHost) != mirrored {
				t.Errorf("%s with %q: got the error %v, want mirrored = %t", name, text, err, mirrored)
			}
			if direct := e.layout.ownerRegistries(); name != defaultEntry && (len(direct) == 0) != mirrored {
				t.Errorf("%q: the host reports %q as direct", text, direct)
			}
		}
	}
}
