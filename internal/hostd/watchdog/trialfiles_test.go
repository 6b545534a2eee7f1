// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/pelletier/go-toml/v2"
)

func parseTOML(t *testing.T, text string) table {
	t.Helper()
	config := table{}
	succeed(t, toml.Unmarshal([]byte(text), &config))
	return config
}

func TestTrialSharesNothingWithAnotherContainerd(t *testing.T) {
	const added = `
plugins."io.containerd.nri.v1.nri".disable = true
plugins."io.containerd.server.v1.grpc".address = "/trial/containerd.sock"
plugins."io.containerd.server.v1.ttrpc".address = "/trial/containerd.sock.ttrpc"`
	for name, c := range map[string]struct{ config, want string }{
		"a listener":        {config: `metrics.address = "127.0.0.1:1338"`},
		"a listener plugin": {config: `plugins."io.containerd.server.v1.debug".address = "/run/debug.sock"`},
		"the cgroup":        {config: `cgroup.path = "/runtime"`},
		"NRI":               {config: `plugins."io.containerd.nri.v1.nri" = {disable = false, socket_path = "/run/nri.sock"}`},
		"disabled plugins":  {config: `disabled_plugins = ["io.containerd.grpc.v1.cri"]`, want: `disabled_plugins = ["io.containerd.grpc.v1.cri"]`},
		"a proxy plugin": {
			config: `proxy_plugins.stargz = {type = "snapshot", address = "unix:///run/stargz.sock"}`,
			want:   `proxy_plugins.stargz = {type = "snapshot", address = "/trial/0"}`,
		},
		"a snapshotter's data": {
			config: `plugins."io.containerd.snapshotter.v1.overlayfs".root_path = "/data"`,
			want:   `plugins."io.containerd.snapshotter.v1.overlayfs".root_path = "/trial/0"`,
		},
		"the stream server": {
			config: `plugins."io.containerd.grpc.v1.cri".stream_server_port = "10010"`,
			want:   `plugins."io.containerd.grpc.v1.cri".stream_server_port = "0"`,
		},
		"the paths of CRI": {
			config: `plugins."io.containerd.cri.v1.runtime" = {cni.conf_dir = "/etc/cni", containerd.runtimes.runc.base_runtime_spec = "/spec"}`,
			want:   `plugins."io.containerd.cri.v1.runtime" = {cni.conf_dir = "/trial/0", containerd.runtimes.runc.base_runtime_spec = "/spec"}`,
		},
	} {
		config := parseTOML(t, c.config)
		newTrialFiles("/trial").isolate(config)
		if diff := cmp.Diff(parseTOML(t, c.want+added), config); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestTrialImportsCopiesInTheSameOrder(t *testing.T) {
	dir := t.TempDir()
	main := filepath.Join(dir, "config.toml")
	writeFile(t, main, `imports = ["first.toml", "`+dir+`/conf.d/*.toml"]`)
	writeFile(t, dir+"/first.toml", "timeouts.name = 'first'\nimports = ['config.toml']")
	writeFile(t, dir+"/conf.d/a.toml", "timeouts.name = 'a'")
	writeFile(t, dir+"/conf.d/b.toml", "timeouts.name = 'b'")
	files := newTrialFiles(t.TempDir())
	read := func(path string) table {
		data, err := os.ReadFile(path)
		succeed(t, err)
		if filepath.Dir(path) != files.dir {
			t.Errorf("the trial reads %s", path)
		}
		return parseTOML(t, string(data))
	}
	copied, err := files.copyConfig(main)
	succeed(t, err)
	var names []string
	for _, path := range read(copied)["imports"].([]any) {
		names = append(names, read(path.(string))["timeouts"].(table)["name"].(string))
	}
	if got := strings.Join(names, " "); got != "first a b" {
		t.Errorf("the imports are %q, want first a b", got)
	}
}

func TestConfigPathIsReadFromTheCommandLine(t *testing.T) {
	for line, want := range map[string]string{
		"containerd --root /data --config /own.toml": "/own.toml",
		"containerd --config=/own.toml":              "/own.toml",
		"containerd -c /own.toml":                    "/own.toml",
		"containerd --root /data":                    "/etc/containerd/config.toml",
	} {
		if got := configPath(strings.Fields(line)); got != want {
			t.Errorf("%s has the configuration %s, want %s", line, got, want)
		}
	}
}
