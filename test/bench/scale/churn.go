// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	replacementsPerSecond = 5
	// statusPeriod is the kubelet's nodeStatusReportFrequency.
	statusPeriod = 5 * time.Minute
)

// create writes the initial objects. The Services come last, so that kube-proxy programs each one once.
func (p population) create(ctx context.Context, etcdURL string) error {
	const workloadsPerNamespace = podsPerNamespace / replicas
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(http.DefaultMaxIdleConnsPerHost)
	put := func(o object) { group.Go(func() error { return commit(ctx, etcdURL, write{object: o}) }) }
	for worker := range p.workers() {
		put(p.node(worker, p.created.Time))
	}
	for workload := range p.workloads() {
		if workload%workloadsPerNamespace == 0 {
			put(p.namespace(workload))
		}
		if workload%workloadsPerNamespace < policiesPerNamespace {
			put(p.policy(workload))
		}
	}
	for i := range p.pods {
		put(p.pod(i, ready))
	}
	for workload := range p.workloads() {
		put(p.slice(workload, unscheduled))
		put(p.allocation(workload))
		put(p.service(workload))
	}
	return group.Wait()
}

// step returns the writes of the nth step of the churn. The replacements overlap, and each advances by one stage per second.
func (p population) step(n int) []write {
	at := stage(n) % stages
	oldest := n/int(stages) - int(at)*replacementsPerSecond
	if oldest < 0 {
		return nil
	}
	pod := oldest
	if at <= ready {
		pod += p.pods
	}
	writes := []write{{object: p.pod(pod, at), delete: at == removed}}
	if at >= running && at <= stopped {
		writes = append(writes, write{object: p.slice(oldest, at)})
	}
	return writes
}

// churn replaces pods and reports the Nodes' status until ctx is canceled.
func (p population) churn(ctx context.Context, etcdURL string) error {
	group, ctx := errgroup.WithContext(ctx)
	repeat := func(period time.Duration, writes func(n int) []write) error {
		for n, begin := 0, time.Now(); ; n++ {
			if err := pause(ctx, time.Duration(n)*period-time.Since(begin)); err != nil {
				return err
			}
			if err := commit(ctx, etcdURL, writes(n)...); err != nil {
				return err
			}
		}
	}
	report := func(n int) []write { return []write{{object: p.node(n%p.workers(), time.Now())}} }
	group.Go(func() error { return repeat(time.Second/replacementsPerSecond/time.Duration(stages), p.step) })
	group.Go(func() error { return repeat(statusPeriod/time.Duration(p.workers()), report) })
	return group.Wait()
}
