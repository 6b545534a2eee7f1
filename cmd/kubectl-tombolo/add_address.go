// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/pool/discovery"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

// A load balancer's address is awaited for balancerWait, and for provisioningWait once a controller is creating it.
const (
	balancerWait     = 5 * time.Second
	provisioningWait = 2 * time.Minute
)

// findAddress sets the pool's address unless --endpoint has done so. For a pool without one, it sets nodePorts.
func (o *addOptions) findAddress(ctx context.Context, p *process, pool *selectedPool) (err error) {
	if o.endpoint != "" {
		return nil
	}
	start := p.clock.Now()
	for attempt := 0; ; attempt++ {
		o.at, err = discovery.Endpoint(ctx, pool.client, pool.Secret)
		missing, ok := errors.AsType[*discovery.NoAddressError](err)
		if !ok {
			return err
		}
		if p.clock.Since(start) >= waitFor(missing) {
			o.nodePorts, err = missing.NodePorts(ctx, pool.client)
			return err
		}
		if attempt == 0 {
			fmt.Fprintln(p.stderr, "Waiting for the address of the pool's load balancer")
		}
		if !backoff.Sleep(ctx, p.clock, readyPoll) {
			return context.Cause(ctx)
		}
	}
}

func waitFor(missing *discovery.NoAddressError) time.Duration {
	switch {
	case missing.Provisioning():
		return provisioningWait
	case missing.Pending():
		return balancerWait
	}
	return 0
}
