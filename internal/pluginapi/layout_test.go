// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pluginapi

import "testing"

func TestMapReplacesOnlyWholeComponents(t *testing.T) {
	for _, c := range []struct {
		root       Root
		path, want string
	}{
		{"/r", "/var/lib/kubelet", "/r"},
		{"/r", "/var/lib/kubelet/plugins/x/", "/r/plugins/x"},
		{"/r", "/var//lib/./kubelet/pods", "/r/pods"},
		{"/r", "/var/lib/kubelet-other", "/var/lib/kubelet-other"},
		{"/r", "/var/lib/kubelet/../other", "/var/lib/kubelet/../other"},
		{"/r", "/var/lib", "/var/lib"},
		{"/r", "", ""},
		{"", "/var/lib/kubelet/pods", "/var/lib/kubelet/pods"},
		{KubeletDir, "/var/lib/kubelet/pods", "/var/lib/kubelet/pods"},
		{KubeletDir + "/t", "/var/lib/kubelet/pods", "/var/lib/kubelet/t/pods"},
	} {
		got := c.root.Map(c.path)
		if again := c.root.Map(got); got != c.want || again != got {
			t.Errorf("root %q maps %q to %q and then to %q, want %q", c.root, c.path, got, again, c.want)
		}
	}
}

func TestSpellingFollowsTheEndpoint(t *testing.T) {
	for endpoint, want := range map[string]string{"/r/plugins/csi.sock": "/r", "/var/lib/kubelet/plugins/csi.sock": KubeletDir, "/run/csi.sock": KubeletDir} {
		if got := Root("/r").Spelling(endpoint); got != want {
			t.Errorf("%s: got %s, want %s", endpoint, got, want)
		}
	}
}
