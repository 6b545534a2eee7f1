// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package peer

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/tunnel"
)

func TestFlowsToAllNodesShareOneLimit(t *testing.T) {
	const nodes = 3
	a, id := &authority{}, newIdentity(t)
	hello := &networkpb.PeerHello{Token: a.issue(id, time.Hour, true)}
	client := NewClient(ClientOptions{
		Identity: id, Directory: startNodes(t, nodes, a), Hello: func() *networkpb.PeerHello { return hello }, Metrics: tunnel.NewMetrics(nil),
		Clock: clocktesting.NewFakeClock(time.Now()), Logger: slog.New(slog.DiscardHandler), // no node seems silent on a slow machine
	})
	defer client.Close()
	for node := range byte(nodes) {
		flow, err := client.Open(flowTo(node, 1))
		must(t, err)
		must(t, flow.AwaitConfirmation())
		flow.Close()
	}
	// leak opens up to 6,000 flows to each node.
	leak := func(source byte) (opened int) {
		for ; opened < nodes*6000; opened++ {
			if _, err := client.Open(flowTo(byte(opened%nodes), source)); errors.Is(err, tunnel.AbortError(networkpb.Reason_REASON_FLOW_LIMIT)) {
				break
			} else if err != nil {
				t.Fatal(err)
			}
		}
		return opened
	}
	first, second := leak(1), leak(2)
	if first != 6272 || second != 1568 {
		t.Fatalf("two sources that leak got %d and %d flows, want 6272 and 1568", first, second)
	}
	total := first + second
	for source := range byte(20) {
		total += leak(source)
	}
	if total != 8064 {
		t.Errorf("all sources got %d flows, want 8064", total)
	}
}
