// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// restartAll removes the containers in ToRemove, in order. It keeps their logs, from which restart counts are recovered.
func (p *pass) restartAll(ctx context.Context) error {
	for _, instance := range p.actions.ToRemove {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := p.opts.Runtime.RemoveContainer(ctx, instance.ID); err != nil {
			err = fmt.Errorf("removing container %q for RestartAllContainers: %w", instance.Name, err)
			p.reportKillError(ctx, err)
			return err
		}
		p.result.Acted = true
		p.syncer.reasons.Set(p.pod.UID, instance.Name, waiting{podrules.ReasonRestartingAll, podrules.MessageRestartingAll})
	}
	if len(p.actions.ToRemove) > 0 {
		p.result.add(&retryError{until: p.opts.Clock.Now(), why: "all containers were removed for RestartAllContainers"})
	}
	return nil
}
