// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/tombolo-dev/tombolo/test/nodes"
)

// errNoTarget means that a fault had nothing to act on, such as a process that was not running.
var errNoTarget = errors.New("no target")

// injectFaults injects the outage, and then runs the lanes and blocks a host. It returns when the last fault has ended and the duration
// has passed.
func (r *run) injectFaults(ctx context.Context) error {
	if err := r.injectOutage(ctx, planOutage(r.seed)); err != nil {
		return fmt.Errorf("injecting the outage of the API server: %w", err)
	}
	r.report.logf("injecting random faults for %s", r.duration)
	begin := time.Now()
	group, ctx := errgroup.WithContext(ctx)
	for _, lane := range plan(r.seed, r.duration) {
		group.Go(func() error {
			for _, f := range lane {
				if !sleep(ctx, f.at-time.Since(begin)) {
					return ctx.Err()
				}
				if err := r.injectWhenPossible(ctx, f); err != nil {
					return fmt.Errorf("injecting the fault %q: %w", f.kind, err)
				}
			}
			sleep(ctx, r.duration-time.Since(begin))
			return nil
		})
	}
	group.Go(func() error {
		f := planBlock(r.seed, r.duration)
		if !sleep(ctx, f.at-time.Since(begin)) {
			return ctx.Err()
		}
		r.faults.Add(1)
		if err := r.blockHost(ctx, f, nodes.AgentStandIn(blockNamespace, agentName)); err != nil {
			return fmt.Errorf("injecting the fault %q: %w", f.kind, err)
		}
		return nil
	})
	return group.Wait()
}

// injectWhenPossible skips a fault whose target does not return soon.
func (r *run) injectWhenPossible(ctx context.Context, f fault) error {
	const patience = 15 * time.Second
	var result error
	_ = await(ctx, patience, func() error { // await returns either result or nil
		result = r.inject(ctx, f)
		if errors.Is(result, errNoTarget) {
			return result
		}
		return nil
	})
	if errors.Is(result, errNoTarget) {
		r.report.logf("skipped: %s %s has no target", f.kind, f.role)
		return nil
	}
	r.faults.Add(1)
	return result
}

// inject returns when the fault has ended.
func (r *run) inject(ctx context.Context, f fault) error {
	// last announces the fault, and waits for its length.
	last := func(target string) {
		r.report.logf("fault: %s of %s, for %s", f.kind, target, f.length)
		sleep(ctx, f.length)
	}
	switch f.kind {
	case faultKill, faultStop:
		return r.signal(f, last)
	case faultAPIServer:
		if !r.control.TryLock() {
			return errNoTarget
		}
		defer r.control.Unlock()
		if err := r.cluster.KillAPIServer(); err != nil {
			return err
		}
		last("the cluster")
		return r.cluster.StartAPIServer(ctx)
	case faultDriver:
		r.cloud.failing.Add(1)
		defer r.cloud.failing.Add(-1)
		last("the pool " + burstPool)
		return nil
	case faultWorkerPowerLoss, faultWorkerPartition, faultWorkerDrain:
		return r.injectOnWorker(ctx, f, last)
	case faultRollback:
		return r.rollBackAndUpgrade(ctx)
	default:
		return r.injectOnHost(ctx, f, last)
	}
}

func (r *run) injectOnHost(ctx context.Context, f fault, last func(target string)) error {
	// The edge hosts carry most of the workloads, so they count twice.
	machines := append(r.machines(), r.edge...)
	m := machines[f.choice%len(machines)]
	wait := func() { last(m.String()) }
	switch f.kind {
	case faultContainerd:
		return m.restartContainerd(ctx, wait)
	case faultCut:
		return m.cutLink(wait)
	case faultAddress:
		return m.changeAddress(ctx, wait)
	case faultFullDisk:
		return m.fillDisk(wait)
	case faultPowerLoss:
		return m.losePower(ctx, wait)
	default:
		return fmt.Errorf("the fault %q is unknown", f.kind)
	}
}

func (r *run) signal(f fault, last func(target string)) error {
	candidates, err := r.processes(f.role)
	if err != nil {
		return err
	}
	if len(candidates) == 0 {
		return errNoTarget
	}
	p := candidates[f.choice%len(candidates)]
	signal := syscall.SIGKILL
	if f.kind == faultStop {
		signal = syscall.SIGSTOP
	}
	// The handle refers to the process even if its ID is reused during the fault.
	handle, err := os.FindProcess(p.pid)
	if err != nil {
		return err
	}
	defer func() { _ = handle.Release() }()
	if handle.Signal(signal) != nil {
		return errNoTarget
	}
	if f.kind == faultKill && slices.Contains([]role{roleNode, roleHost, roleGateway}, f.role) {
		r.hazards.update(func(h *hazards) { h.kills = append(h.kills, time.Now()) })
	}
	last(p.name)
	if err := handle.Signal(syscall.SIGCONT); !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	return nil
}

// rollBackAndUpgrade upgrades again as soon as the edge hosts have followed the rollback. The other lane's faults may keep them from it.
func (r *run) rollBackAndUpgrade(ctx context.Context) error {
	r.placement.Lock()
	defer r.placement.Unlock()
	r.control.Lock()
	defer r.control.Unlock()
	r.report.logf("fault: helm rollback to the last release")
	r.hazards.update(func(h *hazards) { h.released.from = time.Now() })
	defer r.hazards.update(func(h *hazards) { h.rolledForward = true })
	if err := r.release.rollBack(ctx); err != nil {
		return err
	}
	if err := await(ctx, rollbackLength, func() error { return r.edgeNodesSettled(ctx) }); err != nil {
		r.report.logf("the rollback is incomplete: %s", strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	r.report.logf("fault: helm rollback to the working tree")
	return r.release.rollForward(ctx)
}
