// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// installMultus writes the configuration that Multus generates, and a stand-in that only calls the default network. Its arguments are
// the directories of containerd, and a file to which the stand-in logs.
const installMultus = `set -e
plugin=$(tr -d ' \n' < "$1/00-tombolo.conflist" | sed 's/.*"plugins":\[{/{"cniVersion":"1.0.0","name":"tombolo",/; s/]}$//')
printf '#!/bin/sh\necho $CNI_COMMAND >> %s\n%s/tombolo <<END\n%s\nEND\n' "$3" "$2" "$plugin" > "$2/multus"
chmod +x "$2/multus"
echo '{"cniVersion": "1.0.0", "name": "multus-cni-network", "type": "multus", "delegates": ['"$(cat "$1/00-tombolo.conflist")"']}' > "$1/new"
mv "$1/new" "$1/00-multus.conf"`

func testMultus(a applications) {
	f := a.on(a.east.node)
	waiting := f.CreatePod(f.NewPod("two-networks", "exec sleep 1d", framework.TolerateAllTaints, func(p *v1.Pod) {
		p.Annotations = map[string]string{"k8s.v1.cni.cncf.io/networks": "cameras"}
	}))
	f.AwaitPod(waiting, framework.Timeout, "waits for Multus", func(pod *v1.Pod) error {
		if s := pod.Status; s.Phase != v1.PodPending || s.Reason != "AdditionalNetworksMissing" {
			return fmt.Errorf("phase %s, reason %q", s.Phase, s.Reason)
		}
		return nil
	})
	a.AwaitEvent(waiting, "AdditionalNetworksMissing", "tombolo.dev/run-network-agent=true")

	_, err := f.Host.Exec(a.Context(), "sh", "-c", installMultus, "sh", f.Host.CNIConfDir(), f.Host.CNIBinDir(), a.MarkPath("multus"))
	framework.Must(a.T, err)
	f.SwitchHostBinary(a.T, f.Env.Binary) // the new process inspects the configuration at once
	f.AwaitPodReady(waiting)
	pod := a.start(a.east.node, "below-multus")
	a.AwaitMark("multus")
	for _, onHost := range []app{a.east, pod} {
		a.awaitBoth(onHost, a.frontend("ordinary", 0), "kept")
		a.awaitBoth(a.ordinary, onHost.backend(), "kept")
	}
}
