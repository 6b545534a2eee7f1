// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	hostsFile = "hosts.toml"
	// defaultEntry applies to the registries that have no entry of their own.
	defaultEntry = "_default"
)

// endpoint is what containerd needs to reach the mirror.
type endpoint struct{ url, secret string }

// entryName returns the directory name that containerd looks for first: a port is written as _PORT_.
func entryName(registry string) string {
	if i := strings.LastIndex(registry, ":"); i > 0 {
		return registry[:i] + "_" + registry[i+1:] + "_"
	}
	return registry
}

var portSuffix = regexp.MustCompile(`_(\d+)_$`)

// registryOf reverses entryName.
func registryOf(name string) string { return portSuffix.ReplaceAllString(name, ":$1") }

// findEntry returns the path of the first of names that exists in dir, or "".
func findEntry(dir string, names ...string) string {
	for _, name := range names {
		path := filepath.Join(dir, name)
		if _, err := os.Stat(path); err == nil {
			return path
		}
	}
	return ""
}

// listDir returns the names in a directory. A missing one has none.
func listDir(dir string) (names []string, _ error) {
	all, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, entry := range all {
		names = append(names, entry.Name())
	}
	return names, err
}

// writeEntry fills the empty directory dir with the mirror's entry, which includes the owner's.
func writeEntry(dir string, owners ownerEntry, to endpoint) error {
	if err := linkAll(owners.dir, dir, owners.files); err != nil { // for the relative paths in the owner's file
		return err
	}
	text := renderHosts(owners.text, owners.files, to)
	return os.WriteFile(filepath.Join(dir, hostsFile), []byte(text), 0o600)
}

// linkAll creates a symlink in dir for each of the names in target.
func linkAll(target, dir string, names []string) error {
	for _, name := range names {
		if err := os.Symlink(filepath.Join(target, name), filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// renderHosts returns the owner's hosts.toml with the mirror as its last one. files are the other names in the owner's entry.
func renderHosts(owners string, files []string, to endpoint) string {
	if owners == "" {
		owners = renderCertificates(files)
	}
	return owners + fmt.Sprintf(`
# tombolo host removes this file when its pull ends.
[host.%[1]q]
  capabilities = ["pull", "resolve"]
  [host.%[1]q.header]
    %[2]s = %[3]q
`, to.url, secretHeader, to.secret)
}

// renderCertificates names the files in Docker's layout, which containerd finds by itself only in an entry without a hosts.toml.
func renderCertificates(files []string) (text string) {
	var cas, clients []string
	for _, name := range files {
		switch filepath.Ext(name) {
		case ".crt":
			cas = append(cas, fmt.Sprintf("%q", name))
		case ".cert":
			key := strings.TrimSuffix(name, ".cert") + ".key"
			if !slices.Contains(files, key) {
				key = name
			}
			clients = append(clients, fmt.Sprintf("[%q, %q]", name, key))
		}
	}
	if len(cas) > 0 {
		text += "ca = [" + strings.Join(cas, ", ") + "]\n"
	}
	if len(clients) > 0 {
		text += "client = [" + strings.Join(clients, ", ") + "]\n"
	}
	return text
}
