// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/nodes"
)

var partitions = []nodes.Partition{nodes.FromAPIServer, nodes.ExceptPodsToAPIServer, nodes.FromEverything}

// injectOnWorker takes away the worker that runs the pod of an edge slot. The worker returns only after all node pods have left it.
func (r *run) injectOnWorker(ctx context.Context, f fault, last func(target string)) error {
	r.placement.Lock()
	defer r.placement.Unlock()
	var worker *nodes.Ordinary
	found := r.require(ctx, checkConvergence, func() (err error) {
		worker, err = r.workerOfSlot(ctx, f.choice%poolSize)
		return err
	})
	if !found {
		return errNoTarget
	}
	target, begin, end := worker.Name(), worker.PowerOff, worker.PowerOn
	switch f.kind {
	case faultWorkerPartition:
		partition := partitions[f.choice%len(partitions)]
		target += " " + string(partition)
		begin = func(ctx context.Context) error { return worker.Partition(ctx, partition) }
		end = worker.Reconnect
	case faultWorkerDrain:
		// The workloads' pods on the worker have no controller, so they stay.
		begin = r.retried(func(ctx context.Context) error { return worker.Drain(ctx, "app.kubernetes.io/instance="+releaseName) })
		end = r.retried(worker.Uncordon)
	}
	from := time.Now()
	if err := begin(ctx); err != nil {
		return err
	}
	if f.kind == faultWorkerPowerLoss && worker.Name() == nodes.Worker {
		r.hazards.update(func(h *hazards) { h.workerLosses = append(h.workerLosses, period{from, time.Now()}) })
	}
	last(target)
	if r.require(ctx, checkConvergence, func() error { return r.noNodePodsOn(ctx, worker) }) {
		r.report.logf("the node pods have left %s, which returns now", worker.Name())
	}
	return end(ctx)
}

// retried lets a step outlast the other lane's restart of the API server.
func (r *run) retried(step func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		return await(ctx, r.limit, func() error { return step(ctx) })
	}
}

// workerOfSlot returns the worker of an edge slot's pod. It fails until the cluster can lose that worker: each worker is Ready and runs
// a failover pod.
func (r *run) workerOfSlot(ctx context.Context, slot int) (*nodes.Ordinary, error) {
	for _, worker := range r.workers {
		pods, err := r.releasePodsOn(ctx, worker, "app.kubernetes.io/component=failover")
		if err := errors.Join(err, nodes.CheckReady(ctx, r.cluster, worker.Name())); err != nil {
			return nil, fmt.Errorf("checking %s: %w", worker.Name(), err)
		}
		if !slices.ContainsFunc(pods, func(pod v1.Pod) bool { return isReady(&pod) }) {
			return nil, fmt.Errorf("%s has no ready failover pod", worker.Name())
		}
	}
	pod, err := r.client.CoreV1().Pods(releaseNamespace).Get(ctx, fmt.Sprint(objectName(edgePool), "-", slot), metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(r.workers, func(w *nodes.Ordinary) bool { return w.Name() == pod.Spec.NodeName })
	if i < 0 {
		return nil, fmt.Errorf("pod %s is on no worker", pod.Name)
	}
	return r.workers[i], nil
}

func (r *run) noNodePodsOn(ctx context.Context, worker *nodes.Ordinary) error {
	pods, err := r.releasePodsOn(ctx, worker, "app.kubernetes.io/name=tombolo")
	if len(pods) > 0 {
		return fmt.Errorf("pod %s has not left %s", pods[0].Name, worker.Name())
	}
	return err
}

func (r *run) releasePodsOn(ctx context.Context, worker *nodes.Ordinary, selector string) ([]v1.Pod, error) {
	options := metav1.ListOptions{LabelSelector: selector, FieldSelector: "spec.nodeName=" + worker.Name()}
	pods, err := r.client.CoreV1().Pods(releaseNamespace).List(ctx, options)
	if err != nil {
		return nil, err
	}
	return pods.Items, nil
}
