// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestCDIHookInThePluginDirectory imitates NVIDIA's DRA driver, whose pod writes a hook that runc executes on the host.
func TestCDIHookInThePluginDirectory(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("cdi-hook")
	s.startFor(t)
	k := on(t, s)
	onHost := func(script string, args ...string) string {
		t.Helper()
		out, err := k.host.Exec(t.Context(), "sh", append([]string{"-ec", script}, args...)...)
		must(t, err)
		return out
	}
	if onHost("ls -d /var/lib/kubelet 2>/dev/null || true") != "" {
		t.Skip("this machine has /var/lib/kubelet, which its hosts inherit")
	}
	d := newDRADriver(k)
	dir := "/var/lib/kubelet/plugins/" + d.name
	k.awaitPhase(k.create(k.pod("driver", `printf '#!/bin/sh\necho ran >> `+k.mark("hook")+`\n' > /plugin/hook && chmod 755 /plugin/hook`,
		restart(v1.RestartPolicyNever), volumes(map[string]v1.VolumeSource{
			"plugin": {HostPath: &v1.HostPathVolumeSource{Path: dir, Type: ptr.To(v1.HostPathDirectoryOrCreate)}},
		}))), v1.PodSucceeded)
	onHost(`sed 's|"devices"|'"$0"', &|' /run/cdi/gpu.json > /run/cdi/.new; mv /run/cdi/.new /run/cdi/gpu.json`,
		fmt.Sprintf(`"containerEdits": {"hooks": [{"hookName": "createContainer", "path": %q}]}`, dir+"/hook"))
	d.register()
	d.awaitDevice(d.createPod("gpu"), 1)
	k.awaitLines("hook", 1)

	k.killNode(t)
	k.stopHost()
	// The command removes the ssh:// cache below $HOME, and hosts share /root with this machine.
	out := onHost(`exec env -u SUDO_USER "$0" "$@"`, "HOME="+t.TempDir(), k.env.binary, "host", "reset", "--force",
		"--containerd", k.host.ContainerdSocket(), "--root", k.rootDir(), "--pod-logs-dir", k.logsDir())
	if left := onHost("find /var/lib/kubelet 2>/dev/null || true"); strings.TrimSpace(left) != "" {
		t.Errorf("the reset left:\n%s\nIts output:\n%s", left, out)
	}
}
