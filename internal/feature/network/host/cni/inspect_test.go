// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cni

import (
	"net/netip"
	"os"
	"path/filepath"
	"testing"

	"github.com/tombolo-dev/tombolo/cri"
)

func TestMetaPluginCountsAsBuiltInIfItDelegatesToIt(t *testing.T) {
	for config, want := range map[string]bool{
		`{"type": "multus", "delegates": [{"plugins": [{"type": "tombolo", "podCIDRs": ["10.0.0.0/24"]}]}]}`: true,
		`{"plugins": [{"type": "multus", "delegates": [{"type": "tombolo"}]}]}`:                              true,
		`{"type": "multus-shim", "clusterNetwork": "/host/etc/cni/net.d/00-tombolo.conflist"}`:               true,
		`{"type": "multus", "clusterNetwork": "tombolo"}`:                                                    true,
		`{"type": "multus-shim", "clusterNetwork": "/host/etc/cni/net.d/10-calico.conflist"}`:                false,
		`{"type": "multus", "delegates": [{"type": "flannel"}, {"type": "tombolo"}]}`:                        false,
		`{"type": "multus", "delegates": [`:                                                                  false,
	} {
		runtime, cidr := cri.CNIConfig{ConfDir: t.TempDir()}, netip.MustParsePrefix("10.251.7.0/24")
		if err := InstallConfig(runtime, "/root-dir", []netip.Prefix{cidr}); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(runtime.ConfDir, "00-multus.conf"), []byte(config), 0o600); err != nil {
			t.Fatal(err)
		}
		n, err := Inspect(runtime)
		if builtIn := n.RootDir == "/root-dir" && n.PodCIDRs[0] == cidr; err != nil || builtIn != want || n.Delegates != want {
			t.Errorf("%s: got %+v, %v", config, n, err)
		}
	}
}
