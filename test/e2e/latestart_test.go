// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	v1 "k8s.io/api/core/v1"
)

// heldRunc wraps the real runc. A container whose configuration has the word "held-start" is not created until the mark "go" exists.
const heldRunc = `#!/bin/sh
marks=%q
for arg; do
	if [ "$before" = --bundle ] && grep -q held-start "$arg/config.json"; then
		touch "$marks/held"
		until [ -e "$marks/go" ] || [ ! -e "$marks" ]; do sleep 0.1; done
	fi
	before=$arg
done
exec "$marks/runc" "$@"
`

// holdStarts puts heldRunc in place on the host until the test finishes.
func holdStarts(k *tester) {
	k.Helper()
	runc := filepath.Join(k.env.cluster.Bin(), "runc")
	must(k.T, os.WriteFile(k.mark("script"), fmt.Appendf(nil, heldRunc, k.dir), 0o644))
	_, err := k.host.Exec(k.Context(), "sh", "-ec", `cd "$1"; cp "$2" runc; install script held-runc; mount --bind held-runc "$2"`, "sh", k.dir, runc)
	must(k.T, err)
	k.Cleanup(func() {
		k.put("go")
		_, err := k.host.Exec(context.WithoutCancel(k.Context()), "umount", "--lazy", runc)
		must(k.T, err)
	})
}

// deletedDuringStartOfKilledNode needs a quiet machine: the node waits ten seconds for the start.
func deletedDuringStartOfKilledNode(k *tester) {
	holdStarts(k)
	pod := k.create(k.pod("late", `: held-start; trap "echo x >> /marks/late-term; exit 0" TERM; echo x >> /marks/late-main; sleep 1d & wait`,
		grace(60), preStop(`echo x >> /marks/late-hook; until [ -e /marks/late-main ]; do sleep 0.1; done`)))
	k.awaitMark("held")
	k.killNode(k.T)
	k.remove(pod)
	k.restartNode(k.T)
	k.await(pod, usual, "is known to be deleted", func(p *v1.Pod) error {
		if p.Status.ObservedGeneration < p.Generation {
			return errNotYet
		}
		return nil
	})
	time.Sleep(time.Second) // in which a node that does not wait stops the sandbox
	k.put("go")
	k.awaitGone(pod, usual)
	requireOnce(k, "late", nil, "main", "hook", "term")
	k.awaitCollected(pod)
}
