// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// testResumptionOverTLS resets the link's connection, which a pod's connection survives, and then stops the node, which resets it.
func testResumptionOverTLS(f *framework.Fixture, client *v1.Pod) {
	echoes := testnet.HoldConnection(f, client)
	// The rules match only the current connections.
	testnet.InNetwork(f, `for port in $(ss -Htn state established sport = :`+nodes.LinkPort+` | sed 's/.*://'); do
		iptables -A INPUT -p tcp --sport $port --dport `+nodes.LinkPort+` -j REJECT --reject-with tcp-reset; done`)
	cut, before := time.Now(), f.MarkLines(echoes)
	poll.Eventually(f.T, framework.Timeout, "echoes after the reset", func() error {
		log := f.ReadMark(echoes)
		if failure := strings.ReplaceAll(log, "echo\n", ""); strings.HasSuffix(failure, "\n") {
			f.Fatalf("the pod's connection failed: %s", failure)
		}
		if strings.Count(log, "\n") < before+2 { // one echo may have passed before the reset
			return poll.ErrNotYet
		}
		return nil
	})
	f.Logf("the pod's connection resumed after %.2f s", time.Since(cut).Seconds())
	framework.AwaitMetrics(f, func() string { return framework.ScrapeNode(f) }, testnet.ResumptionsMetric, "tombolo_node_link_losses_total")
	framework.AwaitMetrics(f, f.HostMetrics, testnet.ResumptionsMetric)

	// No successor starts, so only the node's exit can cause the reset.
	framework.Must(f.T, f.NodeProcess.Stop(f.Context()))
	testnet.AwaitConnectionReset(f, echoes, framework.Timeout)
}
