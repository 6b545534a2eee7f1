// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sync/errgroup"
)

// profilingAddress is where a binary with the build tag profiling serves pprof, in its own network namespace.
const profilingAddress = "127.0.0.1:6060"

// saveProfiles writes the CPU profiles of one window and the heap profiles at its end, if -profiles is set.
func (c *cell) saveProfiles(ctx context.Context) error {
	if c.profiles == "" {
		return nil
	}
	dir := filepath.Join(c.profiles, strings.ReplaceAll(c.population.String(), " ", "-"))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	pids := map[string]int{"host": c.machines[0].HostProcess.PID()}
	pods := map[string]string{"node": c.nodePods[0].Name}
	for i, pod := range c.failoverPods {
		pods[fmt.Sprint("failover-", i)] = pod.Name
	}
	for name, pod := range pods {
		pid, err := podProcess(c.worker, pod)
		if err != nil {
			return err
		}
		pids[name] = pid
	}
	var group errgroup.Group
	for name, pid := range pids {
		group.Go(func() error {
			if err := c.saveProfile(ctx, pid, fmt.Sprintf("profile?seconds=%.0f", c.window.Seconds()), filepath.Join(dir, name+".cpu")); err != nil {
				return err
			}
			return c.saveProfile(ctx, pid, "heap", filepath.Join(dir, name+".heap"))
		})
	}
	return group.Wait()
}

func (c *cell) saveProfile(ctx context.Context, pid int, profile, file string) error {
	data, err := c.fetch(ctx, pid, profilingAddress, "/debug/pprof/"+profile)
	if err != nil {
		return fmt.Errorf("-profiles needs a binary that was built with -tags=profiling: %w", err)
	}
	return os.WriteFile(file, []byte(data), 0o644)
}
