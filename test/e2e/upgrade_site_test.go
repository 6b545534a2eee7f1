// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestUpgradeOfASite lets the last release create a site's interfaces, rules and peer annotations. Direct connections must survive the
// replacement of each process, and each version must exchange traffic and probes with the other.
func TestUpgradeOfASite(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	testUpgradeOfASite(t, require(t).binary, requireRelease(t, lastRelease))
}

func testUpgradeOfASite(t *testing.T, current, old string) {
	cluster := startNetwork(t, testbed.Options{})
	cluster.env.binary = old
	l := startLAN(t, cluster)
	l.both(func(k *tester) {
		k.hostArgs = append(k.hostArgs, "--site-cidr="+netip.PrefixFrom(k.host.Address(), 24).Masked().String())
		l.restartHost(k)
	})
	l.awaitRoute(true)
	requireAlive := l.hold()
	east, west := l.at(l.east), l.at(l.west)
	client, server := east.hold(l.client.pod), west.hold(l.server.pod)

	// The current offline engine has only the release's checkpoint, lists and kernel objects. The name is first used without a node, so
	// its address cannot come from a cache.
	l.awaitSource(l.client, endpoint(createService(l.tester, "later", "server"), servicePort), l.server)
	awaitStoredService(east, "later")
	east.killNode(t)
	east.switchHost(t, current)
	awaitLog(t, east.hostProc, logTakeover)
	l.awaitSource(l.client, endpoint("later", servicePort), l.server)
	requireAlive()

	for i, step := range []struct {
		k        *tester
		switchTo func(*testing.T, string)
		binary   string
	}{
		{east, east.switchNode, old}, {east, east.switchNode, current}, {west, west.switchNode, current},
		{west, west.switchHost, current}, {east, east.switchHost, old}, {east, east.switchNode, old},
	} {
		step.switchTo(t, step.binary)
		// A new pod proves that both processes work, which the kernel's forwarding does not.
		step.k.awaitPodReady(l.create(step.k.pod(fmt.Sprint("step-", i), waits)))
		l.both(func(k *tester) {
			l.awaitGauge(k.site, "tombolo_network_site_peers", 1)
			l.awaitGauge(k.site, "tombolo_network_site_blocked", 0)
		})
		l.awaitRoute(true)
		requireAlive()
	}
	east.requireUnchanged(client)
	west.requireUnchanged(server)
	l.both(func(k *tester) { requireNothingSkipped(t, k.site) })
}
