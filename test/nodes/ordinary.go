// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// SecondWorker is the name of the node that [StartWorkers] adds beside [Worker].
const SecondWorker = "worker-2"

// An Ordinary is one of the two nodes of [StartWorkers]. Its faults must not overlap.
type Ordinary struct {
	Host *testbed.Host

	cluster *testbed.Cluster
	peer    *testbed.Host
	args    []string
	kubelet *Node
}

// StartWorkers is [StartClusterNetwork] for an IPv4 cluster that survives the loss of a node. It returns [Worker] and [SecondWorker],
// whose pods reach each other. CoreDNS runs on a third machine. args are additional flags of the kubelets.
func StartWorkers(ctx context.Context, cluster *testbed.Cluster, args ...string) ([]*Ordinary, error) {
	resolver, err := cluster.AddHost(ctx, "dns", testbed.HostOptions{Internet: true, WithoutImages: true, WithoutContainerd: true})
	if err != nil {
		return nil, err
	}
	if _, err := startCoreDNS(ctx, cluster, resolver); err != nil {
		return nil, fmt.Errorf("starting CoreDNS: %w", err)
	}
	args = append(slices.Clone(args), "--cluster-dns="+ClusterDNS(cluster).String())
	var workers []*Ordinary
	for _, name := range []string{Worker, SecondWorker} {
		host, err := cluster.AddHost(ctx, name, testbed.HostOptions{Internet: true})
		if err != nil {
			return nil, err
		}
		workers = append(workers, &Ordinary{Host: host, cluster: cluster, args: args})
	}
	for i, o := range workers {
		o.peer = workers[1-i].Host
		if err := o.start(ctx); err != nil {
			return nil, fmt.Errorf("starting node %s: %w", o.Name(), err)
		}
	}
	return workers, nil
}

// Name is the name of the node and of its host.
func (o *Ordinary) Name() string { return o.Host.Name() }

// start does the first boot, and waits until the node is Ready and resolves names.
func (o *Ordinary) start(ctx context.Context) error {
	if err := errors.Join(o.routeToPeer(ctx), o.StartKubelet(ctx)); err != nil {
		return err
	}
	if err := o.kubelet.awaitReady(ctx); err != nil {
		return err
	}
	if _, err := StartKubeProxy(ctx, o.cluster, o.Host); err != nil {
		return err
	}
	return awaitClusterDNS(ctx, o.cluster, o.Host)
}

func (o *Ordinary) routeToPeer(ctx context.Context) error { return routeToPods(ctx, o.Host, o.peer) }

// routeToPods lets a host's pods reach those of a peer. It must precede the first pod, whose masquerading rule would otherwise win.
func routeToPods(ctx context.Context, host, peer *testbed.Host) error {
	pods := peer.PodCIDR()
	if _, err := host.Exec(ctx, "iptables", "-t", "nat", "-A", "POSTROUTING", "-d", pods.String(), "-j", "ACCEPT"); err != nil {
		return err
	}
	return errors.Join(host.AddRoute(ctx, pods, peer), host.PinNeighbor(ctx, peer))
}

// KeepPodLogs links the logs of the node's current containers into the log directory, where they outlast their pods. It may run during
// a fault.
func (o *Ordinary) KeepPodLogs() { KeepPodLogs(o.cluster, o.Host) }

// KeepPodLogs is [Ordinary.KeepPodLogs] for any host with a kubelet.
func KeepPodLogs(cluster *testbed.Cluster, host *testbed.Host) {
	files, _ := filepath.Glob(filepath.Join(host.Dir(), "pod-logs", "*", "*", "*.log")) // the pattern is valid
	for _, file := range files {
		container := filepath.Dir(file)
		name := []string{"pod", filepath.Base(filepath.Dir(container)), filepath.Base(container), filepath.Base(file)}
		// The link exists already, or the file is gone.
		_ = os.Link(file, filepath.Join(cluster.LogDir(), strings.Join(name, "_")))
	}
}
