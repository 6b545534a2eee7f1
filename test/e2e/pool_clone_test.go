// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/protocol/hostid"
)

// startClone runs a copy of a joined host's directory on a machine with another machine ID, and waits until the node has rejected it.
func (p *helmPool) startClone(original *site, node string) *site {
	p.Helper()
	clone := p.boot(original.name + "-2")
	_, err := clone.host.Exec(p.Context(), "cp", "--archive", "--no-target-directory", original.rootDir(), clone.rootDir())
	must(p.T, err)
	must(p.T, clone.startHost())
	eventually(p.T, usual, "the Node's event and the clone's log", func() error {
		events := p.kubectl("get", "events", "--all-namespaces", "--output", "jsonpath={.items[*].message}",
			"--field-selector", "reason="+hostid.ReasonCloned+",involvedObject.name="+node)
		for _, text := range []string{events, clone.hostProc.LogTail(100)} {
			if !strings.Contains(text, "is a clone: the node uses only the first") || !strings.Contains(text, "tombolo host reset") {
				return fmt.Errorf("the rejection is not in %q", text)
			}
		}
		p.Log(events)
		return nil
	})
	return clone
}

// leaveOnClone checks that the clone has received no pod, and that tombolo host leave changes neither the slot's claim nor its Node.
func (p *helmPool) leaveOnClone(clone *site, node, lease string) {
	p.Helper()
	sandboxes, err := clone.host.Crictl(p.Context(), "pods", "-q")
	must(p.T, err)
	if strings.TrimSpace(sandboxes) != "" {
		p.Errorf("the clone has the sandboxes %q", sandboxes)
	}
	slot := func() string {
		return p.kubectl("get", "lease/"+lease, "node/"+node, "--output",
			"jsonpath={.items[*].metadata.uid} {.items[*].spec.holderIdentity} {.items[*].spec.unschedulable}")
	}
	before := slot()
	out, err := clone.host.Exec(p.Context(), p.env.binary, "host", "leave",
		"--root", clone.rootDir(), "--containerd", clone.host.ContainerdSocket(), "--pod-logs-dir", clone.logsDir())
	if err != nil || !strings.Contains(out, "cleaned up only locally") {
		p.Errorf("tombolo host leave on the clone printed %q (%v)", out, err)
	}
	if after := slot(); after != before {
		p.Errorf("the slot was %q, and is %q", before, after)
	}
}
