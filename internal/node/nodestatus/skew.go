// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/engine/machine"
	"github.com/tombolo-dev/tombolo/internal/util/hostclock"
)

// Hysteresis for clock skew between the host and the node process: it is raised above skewAlarm and cleared below skewClear.
const (
	skewAlarm = hostclock.Threshold
	skewClear = 5 * time.Second
)

// skew is true while the host's clock is considered skewed.
type skew bool

func (s skew) next(offset time.Duration) skew {
	if s {
		return offset.Abs() >= skewClear
	}
	return offset.Abs() > skewAlarm
}

// reportSkew records an event when the host's clock becomes skewed.
func (c *Controller) reportSkew(s *machine.State) {
	was := c.skew
	c.skew = was.next(s.ClockOffset)
	if c.skew && !was {
		c.Event(v1.EventTypeWarning, "HostClockSkew", fmt.Sprintf(
			"The clock of host %s is %s the cluster's, which affects the pods and the timestamps in their logs; synchronize the host's clock",
			s.Target, hostclock.Describe(s.ClockOffset.Round(time.Second))))
	}
}
