// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cni

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"slices"

	"github.com/tombolo-dev/tombolo/cri"
)

// Network is the CNI configuration that containerd uses.
type Network struct {
	// File is the configuration's path, or "" if there is none.
	File string
	// RootDir and PodCIDRs are set for the built-in pod network.
	RootDir  string
	PodCIDRs []netip.Prefix
	// Bridge is set if the configuration uses the bridge plugin as the pods' gateway.
	Bridge string
	// Missing lists the required plugins that are in none of the plugin directories.
	Missing []string
}

// anyPlugin holds the fields of a plugin entry that Inspect needs, for any plugin.
type anyPlugin struct {
	Type             string `json:"type"`
	Bridge           string `json:"bridge"`
	IsGateway        bool   `json:"isGateway"`
	IsDefaultGateway bool   `json:"isDefaultGateway"`
	IPAM             struct {
		Type string `json:"type"`
	} `json:"ipam"`
}

// Inspect reads the configuration that containerd uses: the first file in lexical order. A malformed file of the owner still counts.
func Inspect(runtime cri.CNIConfig) (Network, error) {
	entries, err := os.ReadDir(runtime.ConfDir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Network{}, fmt.Errorf("reading containerd's CNI conf_dir: %w", err)
	}
	index := slices.IndexFunc(entries, func(e fs.DirEntry) bool {
		return !e.IsDir() && slices.Contains([]string{".conf", ".conflist", ".json"}, filepath.Ext(e.Name()))
	})
	if index < 0 {
		return Network{}, nil
	}
	n := Network{File: filepath.Join(runtime.ConfDir, entries[index].Name())}
	data, _ := os.ReadFile(n.File)
	if entries[index].Name() == configName {
		config, err := parseConfig(data)
		if err != nil {
			return n, fmt.Errorf("reading %s: %w; delete the file to have it written again", n.File, err)
		}
		n.RootDir, n.PodCIDRs = config.RootDir, config.PodCIDRs
	}
	var list struct {
		anyPlugin
		Plugins []anyPlugin `json:"plugins"`
	}
	_ = json.Unmarshal(data, &list) // containerd reports a malformed file in its NetworkReady condition
	var required []string
	if !runtime.InternalLoopback {
		required = append(required, loopbackType)
	}
	for _, plugin := range append(list.Plugins, list.anyPlugin) {
		required = append(required, plugin.Type, plugin.IPAM.Type)
		if plugin.Type == "bridge" && (plugin.IsGateway || plugin.IsDefaultGateway) {
			n.Bridge = cmp.Or(plugin.Bridge, "cni0")
		}
	}
	for _, name := range required {
		if name != "" && findPlugin(runtime.BinDirs, name) == "" && !slices.Contains(n.Missing, name) {
			n.Missing = append(n.Missing, name)
		}
	}
	return n, nil
}

func parseConfig(data []byte) (*pluginConfig, error) {
	var list configList
	if err := json.Unmarshal(data, &list); err != nil {
		return nil, err
	}
	if len(list.Plugins) == 0 {
		return nil, errors.New("the list has no plugin")
	}
	return &list.Plugins[0], list.Plugins[0].validate()
}

// findPlugin returns the path at which containerd finds a plugin, or "".
func findPlugin(dirs []string, name string) string {
	for _, dir := range dirs {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil && info.Mode().IsRegular() {
			return filepath.Join(dir, name)
		}
	}
	return ""
}
