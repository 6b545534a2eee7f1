// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"
)

const (
	criPlugin = "io.containerd.grpc.v1.cri"
	nriPlugin = "io.containerd.nri.v1.nri"
	// criPluginPrefix starts the IDs of the further CRI plugins of containerd 2.
	criPluginPrefix = "io.containerd.cri."
	// serverPluginPrefix starts the IDs of the plugins that listen for clients, from version 4 of the configuration.
	serverPluginPrefix = "io.containerd.server.v1."
)

// trialKeys are the top-level settings that a trial keeps. The others include the listeners, the directories and the cgroup.
var trialKeys = []string{"version", "plugins", "proxy_plugins", "disabled_plugins", "required_plugins", "stream_processors", "timeouts"}

// table is a TOML table.
type table = map[string]any

// trialFiles has the files of a trial. It copies each configuration file separately, because the versions of containerd differ in how
// they merge and migrate them.
type trialFiles struct {
	dir, socket string
	// substitutes maps the paths of the running containerd to paths in dir.
	substitutes map[string]string
}

func newTrialFiles(dir string) *trialFiles {
	return &trialFiles{dir: dir, socket: filepath.Join(dir, "containerd.sock"), substitutes: map[string]string{}}
}

// substitute returns the trial's replacement for a path. It is short, because it may name a socket.
func (t *trialFiles) substitute(path string) string {
	if t.substitutes[path] == "" {
		t.substitutes[path] = filepath.Join(t.dir, strconv.Itoa(len(t.substitutes)))
	}
	return t.substitutes[path]
}

// copyConfig writes isolated copies of a configuration file and of its imports, and returns the path of the first.
func (t *trialFiles) copyConfig(path string) (string, error) {
	if copied, seen := t.substitutes[path]; seen { // containerd allows circular imports
		return copied, nil
	}
	copied := t.substitute(path)
	data, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	config := table{}
	if err := toml.Unmarshal(data, &config); err != nil {
		return "", fmt.Errorf("parsing %s: %w", path, err)
	}
	var imports []string
	for _, imported := range importedFiles(path, config) {
		importedCopy, err := t.copyConfig(imported)
		if err != nil {
			return "", err
		}
		imports = append(imports, importedCopy)
	}
	t.isolate(config)
	config["imports"] = imports
	if data, err = toml.Marshal(config); err != nil {
		return "", fmt.Errorf("encoding the copy of %s: %w", path, err)
	}
	return copied, os.WriteFile(copied, data, 0o600)
}

// importedFiles returns the files that the configuration file at path imports. "config dump" has rejected invalid imports.
func importedFiles(path string, config table) (files []string) {
	entries, _ := config["imports"].([]any)
	for _, entry := range entries {
		pattern := fmt.Sprint(entry)
		if !filepath.IsAbs(pattern) {
			pattern = filepath.Join(filepath.Dir(path), pattern)
		}
		matches, _ := filepath.Glob(pattern)
		files = append(files, matches...)
	}
	return files
}

// isolate removes from a configuration what the trial would share with another containerd.
func (t *trialFiles) isolate(config table) {
	maps.DeleteFunc(config, func(key string, _ any) bool { return !slices.Contains(trialKeys, key) })
	proxies, _ := config["proxy_plugins"].(table)
	t.isolateSection(proxies, false)
	plugins := table{}
	sections, _ := config["plugins"].(table)
	for id, value := range sections {
		if section, ok := value.(table); ok && !strings.HasPrefix(id, serverPluginPrefix) {
			t.isolateSection(section, id == criPlugin || strings.HasPrefix(id, criPluginPrefix))
			plugins[id] = section
		}
	}
	// The defaults of these settings belong to the machine's own containerd.
	plugins[nriPlugin] = table{"disable": true}
	plugins[serverPluginPrefix+"grpc"] = table{"address": t.socket}
	plugins[serverPluginPrefix+"ttrpc"] = table{"address": t.socket + ".ttrpc"}
	config["plugins"] = plugins
}

// isolateSection replaces the paths and the port in a plugin's settings. CRI only reads its paths, such as those of certificates, so
// it keeps them, except for the CNI configuration.
func (t *trialFiles) isolateSection(section table, ofCRI bool) {
	for key, value := range section {
		switch value := value.(type) {
		case table:
			t.isolateSection(value, ofCRI)
		case string:
			isPath := filepath.IsAbs(strings.TrimPrefix(value, "unix://"))
			if key == "stream_server_port" {
				section[key] = "0"
			} else if isPath && (!ofCRI || strings.HasSuffix(key, "conf_dir")) {
				section[key] = t.substitute(value)
			}
		}
	}
}
