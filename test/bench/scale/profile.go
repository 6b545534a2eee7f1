// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// churnPeriod is the time between two replacements of a pod.
const churnPeriod = 50 * time.Millisecond

// variant is the configuration of one slot of -cluster-pods.
type variant struct {
	name, binary string
	args         []string
}

// variants returns one variant per host. The first is the reference.
func (o *options) variants() []variant {
	all := []variant{{name: "minimal"}, {name: "profile", args: []string{"--pod-to-pod", "--network-policy", "--direct-endpoints"}}}
	if o.compare != "" {
		all = append(all, variant{name: o.compare, binary: o.compare, args: []string{"--pod-to-pod", "--network-policy"}})
	}
	return all
}

// compareSlots restarts each slot as its variant, and measures it from then until the end of a window with pod churn.
func (b *bench) compareSlots(ctx context.Context) error {
	begin := time.Now()
	for i, v := range b.variants() {
		pod := b.pool.Pods[b.hosts[i].Slot]
		pod.Binary, pod.Args = v.binary, v.args
		if err := errors.Join(pod.Kill(), pod.Start(ctx)); err != nil {
			return err
		}
	}
	if err := b.catchUp(ctx); err != nil {
		return err
	}
	fmt.Fprintf(b.out, "  all hosts have their state %.1f s after the restart\n", time.Since(begin).Seconds())
	begin = time.Now()
	before, beforeErr := b.readSlots()
	churnErr := b.churn(ctx)
	after, afterErr := b.readSlots()
	if err := errors.Join(beforeErr, churnErr, afterErr); err != nil {
		return err
	}
	for i, v := range b.variants() {
		u, reference := after[i], after[0]
		fmt.Fprintf(b.out, "  %s: peak RSS %.1f MiB (%+.1f), anonymous at the end %.1f MiB (%+.1f), CPU during the churn %.0fm\n",
			v.name, u.peakRSS, u.peakRSS-reference.peakRSS, u.anonymous, u.anonymous-reference.anonymous,
			1000*(u.cpu-before[i].cpu).Seconds()/time.Since(begin).Seconds())
	}
	return nil
}

// readSlots returns the usage of each host's slot.
func (b *bench) readSlots() (all []usage, err error) {
	for _, h := range b.hosts {
		u, err := readUsage(b.pool.Pods[h.Slot].PID())
		if err != nil {
			return nil, err
		}
		all = append(all, u)
	}
	return all, nil
}

// churn replaces pods for one window, and waits until the hosts with --pod-to-pod capture the newest.
func (b *bench) churn(ctx context.Context) error {
	begin := time.Now()
	for due := time.Duration(0); due < b.window; due += churnPeriod {
		if err := errors.Join(pause(ctx, due-time.Since(begin)), b.replacePod(ctx)); err != nil {
			return err
		}
	}
	return awaitCapture(ctx, b.hosts[1:], b.clusterPod(b.clusterPods+b.replaced-1).Status.PodIP)
}
