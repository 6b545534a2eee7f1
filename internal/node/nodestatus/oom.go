// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"fmt"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/engine/machine"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// oomCursor is the position in the host's kernel log up to which OOM kills are reported.
type oomCursor struct {
	started  bool
	bootID   string
	sequence uint64
}

// advance returns the kills that are new. Those in the first facts are not: they may be old, or already reported.
func (c *oomCursor) advance(f *host.Facts) (kills []host.OOMKill) {
	if f.BootID != c.bootID {
		c.bootID, c.sequence = f.BootID, 0
	}
	for _, kill := range f.OOMKills {
		if kill.Sequence > c.sequence {
			c.sequence = kill.Sequence
			if c.started {
				kills = append(kills, kill)
			}
		}
	}
	c.started = true
	return kills
}

// reportOOMKills records the kubelet's SystemOOM event for each process that the host's kernel killed.
func (c *Controller) reportOOMKills(s *machine.State) {
	if s.Facts == nil {
		return
	}
	for _, kill := range c.oomCursor.advance(s.Facts) {
		c.Event(v1.EventTypeWarning, "SystemOOM", fmt.Sprintf("System OOM encountered, victim process: %s, pid: %d", safetext.Short(kill.Process), kill.PID))
	}
}
