// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/internal/feature/pool/announce"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestPoolMovesToAnotherEndpoint follows docs/backup.md. The host is always started with the address that it joined.
func TestPoolMovesToAnotherEndpoint(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	const pool, node = "roam", "roam-0"
	e := require(t)
	from := e.ownSite(t, "cove")
	p, k := installHelmPool(t, from, pool), on(t, from)
	newEndpoint := func() *site {
		port, err := e.cluster.FreePort()
		must(t, err)
		return &site{env: e, name: pool, listen: port}
	}
	setEndpoint := func(to *site) {
		set := "pools[0].releaseAfter=10m,pools[0].endpoint=" + to.listenAddress()
		p.helm("upgrade", append(p.Args(), "--set", set, "--wait", "--timeout", helmTimeout)...)
	}
	awaitEndpoint := func(want *site) {
		eventually(t, usual, "the host to reach "+want.listenAddress(), func() error {
			if got := nodeAnnotation(k, node, announce.AnnotationEndpoint); got != want.listenAddress() {
				return fmt.Errorf("the annotation is %q", got)
			}
			return nil
		})
	}
	setEndpoint(p.endpoint)
	host := p.boot("vm-roam")
	must(t, p.join(host))
	awaitEndpoint(p.endpoint)
	onHost := &tester{T: t, site: host, namespace: k.namespace}
	held := onHost.hold(k.create(pinnedPod(k, "held", node)))
	restartHost := func(pod string) {
		must(t, host.hostProc.Kill())
		must(t, host.startHost())
		k.awaitPodReady(k.create(pinnedPod(k, pod, node)))
	}

	mistyped := newEndpoint() // nothing listens there
	setEndpoint(mistyped)
	eventually(t, usual, "the event of the mistyped endpoint", func() error {
		events := k.kubectl("get", "events", "-A", "--field-selector=reason=PoolEndpointUnreachable,involvedObject.name="+node)
		if !strings.Contains(events, mistyped.listenAddress()) {
			return errNotYet
		}
		return nil
	})
	restartHost("after-typo")

	moved := newEndpoint()
	p.balance(moved)
	setEndpoint(moved)
	awaitEndpoint(moved)
	p.stopBalancer()
	awaitLogOfNode(k, k.awaitPodReady(k.create(pinnedPod(k, "after-move", node))), node)
	restartHost("after-restart")
	onHost.requireUnchanged(held)

	// A host with --leave-on-shutdown does this at each reboot, with the join line of the old endpoint.
	_, err := host.host.Exec(t.Context(), e.binary, "host", "leave", "--root", host.rootDir(), "--containerd", host.host.ContainerdSocket(),
		"--pod-logs-dir", host.logsDir(), "--timeout=0")
	must(t, err)
	k.awaitGone(held.pod, usual)
	eventually(t, usual, "a join with the old line", func() error { return joinHost(t.Context(), host, p.token) })
	awaitEndpoint(moved)
}
