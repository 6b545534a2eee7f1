// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/engine/machine"
)

func TestControllerReportsEachOutageOnceWithTimeAndCause(t *testing.T) {
	runtimeDown := testState()
	runtimeDown.RuntimeDown = &machine.Outage{Since: epoch, Err: errors.New("no response")}
	for name, tc := range map[string]struct {
		down machine.State
		want []string
	}{
		"link": {downState(), []string{
			"Warning HostLinkDown " + strings.TrimPrefix(downText, "False HostLinkDown: "),
			"Normal HostLinkUp link to host tls://192.0.2.7:8470 is up again; it was down since 2026-01-02T03:04:05Z",
		}},
		"container runtime": {runtimeDown, []string{
			"Warning ContainerRuntimeDown container runtime is down: no response",
			"Normal ContainerRuntimeUp container runtime is up again; it was down since 2026-01-02T03:04:05Z",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := run(t, testState())
				c.after(time.Minute)
				c.recorded()
				for _, state := range []machine.State{tc.down, tc.down, testState(), testState()} {
					c.machine.set(state)
					c.after(time.Minute)
				}
				var got []string
				for len(c.events.Events) > 0 {
					if e := <-c.events.Events; !strings.Contains(e, "status is now") {
						got = append(got, e)
					}
				}
				if d := cmp.Diff(tc.want, got); d != "" {
					t.Errorf("events (-want +got):\n%s", d)
				}
			})
		})
	}
}

func TestControllerReportsRebootAndStalledEngine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config, state := testConfig(), testState()
		old := config.describe(&state)
		old.UID, old.Status.NodeInfo.BootID = "old-uid", "boot-0"
		c := newCluster(t, testState(), old)
		c.machine.engine = errors.New("PLEG is not healthy: pleg has yet to be successful")
		c.start()
		t.Cleanup(c.stop)
		c.after(2 * time.Second)
		c.expectReady("engine stands", "False KubeletNotReady: PLEG is not healthy: pleg has yet to be successful")
		if got := strings.Join(c.recorded(), " "); !strings.HasPrefix(got, "Starting Rebooted ") {
			t.Errorf("events %s do not begin with the reboot", got)
		}
		c.machine.mu.Lock()
		c.machine.engine = nil
		c.machine.mu.Unlock()
		c.after(time.Second)
		c.expectReady("a second after the engine started", readyText)
	})
}

func TestControllerReportsResolvConfExceedingLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		with := func(content string) machine.State {
			state := testState()
			facts := *state.Facts
			facts.ResolvConf = content
			state.Facts = &facts
			return state
		}
		long := "search " + strings.Repeat("a.example ", 33)
		c := run(t, with(long))
		c.after(time.Minute)
		if got := c.recorded(); !slices.Contains(got, "CheckLimitsForResolvConf") {
			t.Errorf("at the start: %q", got)
		}
		for content, want := range map[string][]string{long + "b.example": {"CheckLimitsForResolvConf"}, "search a.example": nil} {
			for range 3 {
				c.machine.set(with(content))
				c.after(10 * time.Second)
			}
			if d := cmp.Diff(want, c.recorded(), cmpopts.EquateEmpty()); d != "" {
				t.Errorf("events with %q (-want +got):\n%s", content, d)
			}
		}
	})
}

func TestControllerReportsThatTheNodeIsCordoned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := run(t, testState())
		c.after(time.Minute)
		c.recorded()
		for _, tc := range []struct {
			cordoned bool
			want     string
		}{{true, "NodeNotSchedulable"}, {false, "NodeSchedulable"}} {
			patch := fmt.Appendf(nil, `{"spec":{"unschedulable":%t}}`, tc.cordoned)
			if _, err := c.client.CoreV1().Nodes().Patch(t.Context(), "edge-1", types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
				t.Fatal(err)
			}
			c.after(time.Minute)
			if d := cmp.Diff([]string{tc.want}, c.recorded()); d != "" {
				t.Errorf("events (-want +got):\n%s", d)
			}
		}
	})
}

func TestControllerReportsClockSkewOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := run(t, testState())
		c.after(time.Minute)
		c.recorded()
		state := testState()
		state.ClockOffset = -time.Hour
		for range 5 {
			c.machine.set(state)
			c.after(10 * time.Second)
		}
		if d := cmp.Diff([]string{"HostClockSkew"}, c.recorded()); d != "" {
			t.Errorf("events (-want +got):\n%s", d)
		}
	})
}
