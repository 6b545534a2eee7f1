// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build compat

package compat

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/internal/host/policy"
	"github.com/tombolo-dev/tombolo/test/released"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

var (
	commandSection = regexp.MustCompile(`(?s)\nAvailable Commands:\n(.*?)\n\n`)
	// flagSection starts at the first heading, which is "Flags:" or, in a help with groups, one such as "General flags:".
	flagSection = regexp.MustCompile(`(?s)\n(?:[A-Z][\w ]* )?[Ff]lags:\n.*`)
	// flagLine captures the shorthand, the name and the type, which a boolean flag does not have.
	flagLine = regexp.MustCompile(`(?m)^  (?:(-\w), |    )(--[\w-]+)(?: (\w+))?`)
)

// sampleValues has a valid value for each flag type.
var sampleValues = map[string]string{
	"": "true", "duration": "1s", "int": "1", "int32": "1", "uint16": "1", "string": "x", "strings": "x,y", "stringToString": "x=y",
}

// hiddenAliases are the flag aliases that the released manual shows, and the help does not list.
var hiddenAliases = map[string]string{"--log-format": "--logging-format"}

// TestCommandLine runs the current binary with what the released binary documents.
func TestCommandLine(t *testing.T) {
	cache, err := testbed.CacheDir()
	must(t, err)
	old, err := released.Build(t.Context(), currentTree, released.Last().Commit, cache)
	must(t, err)
	current := filepath.Join(t.TempDir(), "tombolo")
	mustRun(t, currentTree, "go", "build", "-ldflags=-s -w", "-o", current, "./cmd/tombolo")

	t.Run("commands and flags", func(t *testing.T) {
		if n := checkCommand(t, old, current, nil); n < 100 {
			t.Errorf("found only %d flags in the released help; has its format changed?", n)
		}
	})
	t.Run("config keys", func(t *testing.T) {
		for command, required := range map[string][]string{
			"node": {"--name=edge-1", "--host=unix:///run/containerd/containerd.sock"},
			"host": {"--tls-cert-file=host.crt", "--tls-private-key-file=host.key", "--client-ca-file=ca.crt"},
		} {
			file := filepath.Join(t.TempDir(), command+".yaml")
			config := mustRun(t, ".", old, "config", "default", command)
			must(t, os.WriteFile(file, []byte(config), 0o600))
			mustRun(t, ".", current, append([]string{"config", "check", file, "--"}, required...)...)
		}
	})
}

// checkCommand checks the command at path and its subcommands, and returns the number of flags that it tried.
func checkCommand(t *testing.T, old, current string, path []string) (flags int) {
	t.Helper()
	help := func(binary string, path []string, flags ...string) (string, error) {
		return run(t, ".", binary, slices.Concat(path, flags, []string{"--help"})...)
	}
	text, err := help(old, path)
	must(t, err)
	var args []string
	for _, m := range flagLine.FindAllStringSubmatch(flagSection.FindString(text), -1) {
		flags++
		value := cmp.Or(sampleValues[m[3]], "x")
		args = append(args, m[2]+"="+value)
		if alias := cmp.Or(m[1], hiddenAliases[m[2]]); alias != "" {
			args = append(args, alias+"="+value)
		}
	}
	currentText, err := help(current, path, args...)
	if err != nil {
		t.Errorf("tombolo %s rejects a released flag: %v", strings.Join(path, " "), err)
	}
	section := commandSection.FindStringSubmatch(text)
	if section == nil {
		return flags
	}
	for line := range strings.Lines(section[1]) {
		sub := append(slices.Clone(path), strings.Fields(line)[0])
		// For an unknown subcommand, --help prints the help of its parent.
		if subText, err := help(current, sub); err != nil || subText == currentText {
			t.Errorf("the released command tombolo %s is missing: %v", strings.Join(sub, " "), err)
			continue
		}
		flags += checkCommand(t, old, current, sub)
	}
	return flags
}

// TestPolicyKeys parses a policy that sets every key of the last release.
func TestPolicyKeys(t *testing.T) {
	const everyKey = `apiVersion: tombolo.dev/v1alpha1
kind: HostPolicy
allow:
  privileged: true
  hostNamespaces: [network, pid, ipc]
  hostPaths: [{path: /srv/data, readOnly: true}]
  nfsServers: [192.0.2.10]
  hostPorts: [443, 8000-8100]
  capabilities: [NET_ADMIN]
  devices: [/dev/fuse]
  cdiDevices: [nvidia.com/gpu]
  plugins: {csi: [nfs.csi.k8s.io], dra: [gpu.nvidia.com], devicePlugins: [nvidia.com/gpu]}
  unconfinedAppArmor: true
  seLinuxTypes: [spc_t]
  unsafeSysctls: [net.core.somaxconn]
  nodeLogs: true
  network: {installCNI: true, capturedCIDRs: [10.96.0.0/12], inbound: true, hostRoutes: true, hostInbound: true, nodePorts: [30000-30100]}
`
	_, err := policy.Parse([]byte(everyKey), policy.Dirs{Pods: "/var/lib/tombolo/pods", Logs: "/var/log/pods"})
	must(t, err)
}
