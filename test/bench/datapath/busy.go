// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"runtime"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/tombolo-dev/tombolo/test/bench/pods"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// spinCommand is the subcommand with which this binary uses all CPUs.
	spinCommand = "spin"
	// The CPU requests in millicores: that of an ordinary pod, and that of the workload for each CPU.
	ordinaryRequest = 100
	workloadRequest = 600
)

// A busyRig is a cluster with a Helm release and two workers, each of which a workload can keep busy.
type busyRig struct {
	// client runs on the host.
	client pods.Pod
	// slot runs the pod of the host's slot, and backend the Service that the client calls.
	slot, backend busyWorker
}

type busyWorker struct {
	// server is an ordinary pod behind the Service at clusterIP.
	server    pods.Pod
	clusterIP string
	// workload is paused between samples.
	workload pods.Pod
}

func startBusyRig(ctx context.Context, cluster *testbed.Cluster, binary, chartDir string) (*busyRig, error) {
	program, err := pods.Install(ctx, cluster)
	if err != nil {
		return nil, err
	}
	workers, err := nodes.StartWorkers(ctx, cluster)
	if err != nil {
		return nil, err
	}
	slot, backend := workers[0].Host, workers[1].Host
	if err := installChart(ctx, cluster, binary, chartDir, 1, slot, backend); err != nil {
		return nil, err
	}
	host, err := joinHost(ctx, cluster, binary, 0, slot)
	if err != nil {
		return nil, err
	}
	r := &busyRig{}
	if r.client, err = program.Start(ctx, "client", poolNode(0), host); err != nil {
		return nil, err
	}
	if r.slot, err = startBusyWorker(ctx, cluster, program, slot); err != nil {
		return nil, err
	}
	r.backend, err = startBusyWorker(ctx, cluster, program, backend)
	return r, err
}

func startBusyWorker(ctx context.Context, cluster *testbed.Cluster, program pods.Program, host *testbed.Host) (w busyWorker, err error) {
	start := func(name, command string, milliCPU int) (pods.Pod, error) {
		requests := v1.ResourceList{v1.ResourceCPU: *resource.NewMilliQuantity(int64(milliCPU), resource.DecimalSI)}
		container := v1.Container{Args: []string{command}, Resources: v1.ResourceRequirements{Requests: requests}}
		return program.StartContainer(ctx, name, host.Name(), host, container)
	}
	name := "server-on-" + host.Name()
	if w.clusterIP, err = createService(ctx, cluster, name); err != nil {
		return w, err
	}
	if w.server, err = start(name, pods.ServerCommand, ordinaryRequest); err != nil {
		return w, err
	}
	if w.workload, err = start("workload-on-"+host.Name(), spinCommand, workloadRequest*runtime.NumCPU()); err != nil {
		return w, err
	}
	return w, w.workload.Pause(ctx)
}

// spin keeps all CPUs busy until ctx is done.
func spin(ctx context.Context) {
	var threads sync.WaitGroup
	for range runtime.NumCPU() {
		threads.Go(func() {
			for ctx.Err() == nil { // the empty loop is the workload
			}
		})
	}
	threads.Wait()
}
