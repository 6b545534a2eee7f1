// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"fmt"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// pulseWindow exceeds the timeout of netprobe pulse, so a flow that has lost nothing for this long works.
const pulseWindow = 5 * time.Second

// A pulseRequest is a line of netprobe pulse.
type pulseRequest struct {
	started, ended time.Time
	succeeded      bool
	line           string
}

// pulsesSince returns the requests of a flow that have started since begin, in the order in which they ended.
func pulsesSince(c *testpool.TwoWorkers, flow string, begin time.Time) (requests []pulseRequest) {
	for line := range strings.Lines(c.ReadMark(flow)) {
		var started, ended int64
		var succeeded bool
		if _, err := fmt.Sscan(line, &started, &ended, &succeeded); err == nil && started >= begin.UnixMilli() {
			requests = append(requests, pulseRequest{time.UnixMilli(started), time.UnixMilli(ended), succeeded, strings.TrimSpace(line)})
		}
	}
	return requests
}

// A trafficGap spans all lost requests of a flow. It ends with the first response to a later request, or else now.
type trafficGap struct {
	from, to time.Time
	lost     int
	last     pulseRequest
	// steady is for how long responses have arrived since.
	steady time.Duration
}

func (g trafficGap) String() string {
	return fmt.Sprintf("%d requests were lost within %.1f s from %s, last: %s",
		g.lost, g.to.Sub(g.from).Seconds(), g.from.Format(time.TimeOnly), g.last.line)
}

func trafficGapSince(c *testpool.TwoWorkers, flow string, begin time.Time) trafficGap {
	requests := pulsesSince(c, flow, begin)
	gap := trafficGap{from: time.Now(), to: time.Now()}
	for _, r := range requests {
		if r.succeeded {
			continue
		}
		gap.lost++
		if r.started.Before(gap.from) {
			gap.from = r.started
		}
		if r.started.After(gap.last.started) {
			gap.last = r
		}
	}
	for _, r := range requests {
		if r.started.After(gap.last.started) {
			gap.to = r.ended
			gap.steady = requests[len(requests)-1].ended.Sub(r.ended)
			break
		}
	}
	return gap
}

// awaitSteadyTraffic waits until each flow has lost no new request for the duration.
func awaitSteadyTraffic(c *testpool.TwoWorkers, duration time.Duration) {
	c.Helper()
	begin := time.Now()
	for _, flow := range c.Flows {
		c.AwaitMarkLines(flow, 1)
		poll.Eventually(c.T, framework.ReadyTimeout, "steady traffic "+flow, func() error {
			if gap := trafficGapSince(c, flow, begin); gap.steady < duration {
				return fmt.Errorf("it has worked for %s; %s", gap.steady, gap)
			}
			return nil
		})
	}
}
