// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
	"github.com/tombolo-dev/tombolo/provider/machine"
	"github.com/tombolo-dev/tombolo/test/bubble"
)

// stateWith returns a healthy state with one more false condition of the runtime.
func stateWith(kind, reason, message string) machine.State {
	s := testState()
	s.Runtime.Status.Conditions = append(s.Runtime.Status.Conditions, &runtimeapi.RuntimeCondition{Type: kind, Reason: reason, Message: message})
	return s
}

func testingState() machine.State {
	return stateWith(diagnostics.RuntimeStartsPods, diagnostics.ReasonTesting, "")
}

func blockedState() machine.State {
	return stateWith(diagnostics.RuntimeStartsPods, "Chosen", "runc is missing\x1b[2J")
}

// expectBlocked checks the condition and the allocatable pods of a Ready Node. text is "" if pods can start.
func (c *cluster) expectBlocked(what, text string) {
	c.t.Helper()
	c.expectReady(what, readyText)
	node := c.node()
	message, pods := diagnostics.Fault(node, diagnostics.PodStartBlocked), node.Status.Allocatable.Pods()
	if blocked := text != ""; !strings.Contains(message, text) || (message != "") != blocked || pods.IsZero() != blocked {
		c.t.Errorf("%s: the fault is %q with %s allocatable pods, want %q", what, message, pods, text)
	}
	if strings.Contains(message, "\x1b") || node.Status.Capacity.Pods().IsZero() {
		c.t.Errorf("%s: the fault is %q, and the capacity is %v", what, message, node.Status.Capacity)
	}
}

func TestNodeStaysReadyButOffersNoPodsWhileTheyCannotStart(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := run(t, testState())
		c.after(time.Minute)
		if condition(c.node().Status.Conditions, diagnostics.PodStartBlocked) != nil {
			t.Error("a Node without a fault has the condition")
		}
		c.recorded()
		c.machine.set(blockedState())
		c.after(time.Minute)
		c.expectBlocked("with the fault", "runc is missing")
		if events := c.recorded(); !slices.Equal(events, []string{"PodStartBlocked"}) {
			t.Errorf("the events are %v", events)
		}
		c.machine.set(testingState())
		c.after(time.Minute)
		c.expectBlocked("after a restart of the host", "runc is missing")
		c.machine.set(testState())
		c.after(time.Second)
		c.expectBlocked("after the repair", "")
	})
}

func TestNodeWithoutAPodNetworkAcceptsACNIAgent(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := run(t, blockedState())
		c.after(time.Minute)
		s := blockedState()
		s.Runtime.Status.Conditions[1].Status = false
		c.machine.set(s)
		c.after(time.Second)
		if c.node().Status.Allocatable.Pods().IsZero() || !strings.Contains(c.ready(), "network not ready") {
			t.Errorf("the Node has the status %+v", c.node().Status)
		}
	})
}

func TestNodeWithoutTheMemoryControllerOffersNoPods(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := testState()
		s.Facts.Controllers = []string{"cpu", "pids"}
		c := run(t, s)
		c.after(time.Minute)
		c.expectBlocked("without the controller", "/boot/firmware/cmdline.txt")
	})
}

func TestOnlyANewNodeWaitsForItsHostsTest(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := run(t, testingState())
		c.after(firstTestTimeout / 2)
		c.expectReady("during the test", "False KubeletNotReady: the host is testing whether it can start pods")
		c.after(firstTestTimeout)
		c.expectBlocked("after the timeout", "")

		config, state := testConfig(), testState()
		existing := run(t, testingState(), config.describe(&state))
		existing.after(2 * time.Second)
		existing.expectBlocked("with an existing Node", "")
	})
}

func TestOutdatedContainerdIsReportedOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := run(t, testState())
		c.after(time.Minute)
		c.recorded()
		c.machine.set(stateWith(diagnostics.RuntimeCurrent, "BinaryReplaced", "restart it"))
		c.after(time.Minute)
		c.expectBlocked("with an outdated containerd", "")
		if events := c.recorded(); !slices.Equal(events, []string{"ContainerdOutdated"}) {
			t.Errorf("the events are %v", events)
		}
	})
}

func TestOneTrueFaultOutweighsAnUnknownOne(t *testing.T) {
	got := faultConditions([]v1.NodeCondition{
		{Type: diagnostics.PodStartBlocked, Status: v1.ConditionUnknown},
		{Type: diagnostics.PodStartBlocked, Status: v1.ConditionTrue, Reason: "NetworkPolicyFailed"},
		{Type: diagnostics.ClusterNetworkUnavailable, Status: v1.ConditionUnknown},
	}, nil)
	if len(got) != 1 || got[0].Reason != "NetworkPolicyFailed" {
		t.Errorf("the conditions are %+v", got)
	}
}

func TestWrongClockBlocksOnlyIfItFailsPulls(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := run(t, testState())
		expect := func(what string, s machine.State, offset time.Duration, text string) {
			s.ClockOffset = offset
			c.machine.set(s)
			c.after(time.Minute)
			c.expectBlocked(what, text)
		}
		const year = 365 * 24 * time.Hour
		failedPull := stateWith(diagnostics.RuntimeAcceptsCertificates, "", "")
		expect("with a wrong clock", testState(), -year, "")
		expect("with a wrong clock and a failed pull", failedPull, -year, "timedatectl")
		expect("with an expired registry", failedPull, time.Minute, "")
	})
}
