// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/test/fleet"
)

const (
	// probePeriod is shorter than TCP's first retransmission, which would otherwise be the resolution of a restart's duration.
	probePeriod  = 200 * time.Millisecond
	probeTimeout = 2 * time.Second
)

// callServer sends one request from the pod of a slot's host to the server's Service.
func (c *cell) callServer(ctx context.Context, slot int) error {
	pid, err := podProcess(c.machines[slot].Host, hostName(slot))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	_, err = c.fetch(ctx, pid, net.JoinHostPort(c.serverIP, "80"), "/hostname")
	return err
}

// fetch sends an HTTP request from the network namespace of a process.
func (c *cell) fetch(ctx context.Context, pid int, address, path string) (string, error) {
	return c.inNetworkOf(ctx, pid, "busybox", "wget", "-q", "-Y", "off", "-O", "-", "http://"+address+path)
}

func (c *cell) inNetworkOf(ctx context.Context, pid int, command ...string) (string, error) {
	return output(c.cluster.Command(ctx, "nsenter", append([]string{"--target", strconv.Itoa(pid), "--net", "--"}, command...)...))
}

// restart terminates the process of a pod on the worker, and returns the one that the kubelet starts in its place.
func (c *cell) restart(ctx context.Context, pod string) (pid int, _ error) {
	old, err := podProcess(c.worker, pod)
	if err != nil {
		return 0, err
	}
	if err := unix.Kill(old, unix.SIGTERM); err != nil {
		return 0, err
	}
	err = await(ctx, func(context.Context) (err error) {
		if pid, err = podProcess(c.worker, pod); pid == old {
			return fmt.Errorf("the process of pod %s has not exited", pod)
		}
		return err
	})
	return pid, err
}

// restartFailover makes the replicas list the population, as in a cluster that they are installed into.
func (c *cell) restartFailover(ctx context.Context) error {
	for _, pod := range c.failoverPods {
		if _, err := c.restart(ctx, pod.Name); err != nil {
			return err
		}
	}
	return c.awaitQuiet(ctx)
}

// timeRestart returns the age of a slot's new node process when the first request of its host's pod succeeds.
func (c *cell) timeRestart(ctx context.Context, slot int) (time.Duration, error) {
	pid, err := c.restart(ctx, c.nodePods[slot].Name)
	if err != nil {
		return 0, err
	}
	var probes sync.WaitGroup
	defer probes.Wait()
	probing, stop := context.WithTimeout(ctx, longTimeout)
	defer stop()
	passed := make(chan struct{})
	pass := sync.OnceFunc(func() { close(passed) })
	for {
		probes.Go(func() {
			if c.callServer(probing, slot) == nil {
				pass()
			}
		})
		select {
		case <-passed:
			return readAge(pid)
		case <-probing.Done():
			return 0, fmt.Errorf("waiting for the traffic of %s: %w", fleet.NodeName(slot), probing.Err())
		case <-time.After(probePeriod):
		}
	}
}
