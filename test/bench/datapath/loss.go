// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// lossRules drop on arrival, because a sender's TCP notices a drop in its own output path.
const lossRules = `table ip bench_loss
flush table ip bench_loss
table ip bench_loss {
	chain input {
		type filter hook input priority raw;
		ip saddr %s numgen random mod 100 0 drop;
	};
}`

// dropPackets drops 1% of the packets between the host and the node's machine, in both directions, for the rest of the run.
func (r *rig) dropPackets(ctx context.Context) error {
	for machine, peer := range map[*testbed.Host]*testbed.Host{r.host: r.nodeMachine, r.nodeMachine: r.host} {
		// With segmentation offload, one drop would lose up to 64 KiB. The flush makes open connections adopt the new limit.
		if _, err := machine.Exec(ctx, "sh", "-ec", "ip link set eth0 gso_max_segs 1; ip route flush cache"); err != nil {
			return err
		}
		if _, err := machine.ExecInNetwork(ctx, "nft", fmt.Sprintf(lossRules, peer.Address())); err != nil {
			return err
		}
	}
	return nil
}
