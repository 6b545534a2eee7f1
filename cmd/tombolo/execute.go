// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"
)

// abandonTimeout is how long a command that needs no graceful shutdown gets to return after a signal.
const abandonTimeout = time.Second

// execute runs the command line. After a signal, it waits for a command that has called requireGracefulStop. Any other command is
// abandoned after abandonTimeout, because it may be blocked on a terminal, a pipe or a dead network filesystem, none of which a
// context can interrupt.
func (p *process) execute(ctx context.Context, root *cobra.Command) (*cobra.Command, error) {
	type result struct {
		cmd *cobra.Command
		err error
	}
	ended := make(chan result, 1)
	go func() {
		cmd, err := root.ExecuteContextC(ctx)
		ended <- result{cmd, err}
	}()
	select {
	case e := <-ended:
		return e.cmd, e.err
	case <-ctx.Done():
	}
	timer := p.clock.NewTimer(abandonTimeout)
	defer timer.Stop()
	select {
	case e := <-ended:
		return e.cmd, e.err
	case <-p.graceful:
		e := <-ended
		return e.cmd, e.err
	case <-timer.C():
		return root, ctx.Err()
	}
}

// requireGracefulStop makes execute wait for the command to return after a signal. It must be called at most once.
func (p *process) requireGracefulStop() { close(p.graceful) }
