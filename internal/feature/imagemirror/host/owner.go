// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/tombolo-dev/tombolo/internal/feature/imagemirror"
	"github.com/tombolo-dev/tombolo/internal/util/usertext"
)

// ownerEntry is the owner's configuration for one registry, to which the mirror may be added. The zero value configures nothing.
type ownerEntry struct {
	dir string
	// text is the content of hosts.toml, and files are the other names in dir.
	text       string
	files      []string
	hasMirrors bool
}

// hostsConfig is the part of a hosts.toml that decides where containerd pulls from.
type hostsConfig struct {
	Server       string              `toml:"server"`
	Capabilities []string            `toml:"capabilities"`
	Mirrors      map[string]struct{} `toml:"host"`
}

// readOwnerEntry reads the entry in dir, unless that is "". It fails if adding the mirror could override the owner's choice.
func readOwnerEntry(dir, registry string) (ownerEntry, error) {
	if dir == "" {
		return ownerEntry{}, nil
	}
	names, err := listDir(dir)
	if err != nil {
		return ownerEntry{}, err
	}
	path := filepath.Join(dir, hostsFile)
	data, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return ownerEntry{}, err
	}
	text := string(usertext.Decode(data))
	// containerd ignores all of a file that it cannot parse, so the text must be valid with the mirror's table.
	var config hostsConfig
	if err := toml.Unmarshal([]byte(renderHosts(text, nil, endpoint{})), &config); err != nil {
		return ownerEntry{}, fmt.Errorf("%s must be TOML with one [host.\"URL\"] table per mirror: %w", path, err)
	}
	if !config.pullsFrom(registry) {
		return ownerEntry{}, fmt.Errorf("%s rules out pulls from %s itself: remove its top-level server and capabilities to allow them",
			path, registry)
	}
	files := slices.DeleteFunc(names, func(name string) bool { return name == hostsFile })
	return ownerEntry{dir: dir, text: text, files: files, hasMirrors: len(config.Mirrors) > 1}, nil
}

// pullsFrom reports whether containerd pulls from the registry itself after the mirrors.
func (c hostsConfig) pullsFrom(registry string) bool {
	isPull := func(capability string) bool { return strings.EqualFold(capability, "pull") }
	if len(c.Capabilities) > 0 && !slices.ContainsFunc(c.Capabilities, isPull) {
		return false
	}
	if c.Server == "" {
		return true
	}
	address := strings.ToLower(c.Server)
	if !strings.Contains(address, "://") {
		address = "https://" + address
	}
	server, err := url.Parse(address)
	if err != nil || !slices.Contains([]string{"", "v2"}, strings.Trim(server.Path, "/")) {
		return false
	}
	defaultPort := ":443"
	if server.Scheme == "http" {
		defaultPort = ":80"
	}
	return slices.Contains(imagemirror.Names(strings.TrimSuffix(registry, defaultPort)), strings.TrimSuffix(server.Host, defaultPort))
}
