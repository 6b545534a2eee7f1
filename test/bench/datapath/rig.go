// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"

	"golang.org/x/sync/errgroup"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/bench/pods"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// clientNode and peerNode are the nodes of nodes.StartPair.
	clientNode  = "node-1"
	peerNode    = "node-2"
	backendName = "backend"
)

// A rig is the cluster with its pods and relays.
type rig struct {
	cluster *testbed.Cluster
	program pods.Program
	// host runs the client's pod and tombolo host, and nodeMachine runs tombolo node.
	host, nodeMachine *testbed.Host
	// The paths to the backend's Service.
	tombolo, haproxy, wireGuard, kubeProxy path
	// The paths to a pod on the other host. They are set only if the hosts form a site.
	site, direct path
}

func startRig(ctx context.Context, cluster *testbed.Cluster, binary string, site bool) (*rig, error) {
	program, err := pods.Install(ctx, cluster)
	if err != nil {
		return nil, err
	}
	r := &rig{cluster: cluster, program: program}
	pair := nodes.PairOptions{Kind: nodes.TomboloTLS, Binary: binary, Site: site}
	if err := nodes.StartPair(ctx, cluster, pair); err != nil {
		return nil, err
	}
	r.host, r.nodeMachine = cluster.Host(clientNode), nodeMachine(cluster, clientNode)
	archive, err := cluster.ImageArchive(ctx)
	if err != nil {
		return nil, err
	}
	if err := cluster.Host(nodes.Worker).ImportImages(ctx, archive); err != nil {
		return nil, err
	}
	clusterIP, err := createService(ctx, cluster, backendName)
	if err != nil {
		return nil, err
	}
	var backend, client, neighbor pods.Pod
	var group errgroup.Group
	group.Go(func() (err error) { backend, err = r.startPod(ctx, backendName, nodes.Worker); return err })
	group.Go(func() (err error) { neighbor, err = r.startPod(ctx, "neighbor", nodes.Worker); return err })
	group.Go(func() (err error) { client, err = r.startPod(ctx, "client", clientNode); return err })
	if err := group.Wait(); err != nil {
		return nil, err
	}
	hostPID, hostErr := cluster.PID(clientNode + "-tombolo-host")
	nodePID, nodeErr := cluster.PID(clientNode + "-tombolo-node")
	gatewayPID, gatewayErr := cluster.PID(nodes.Worker + "-gateway")
	ends := map[string]int{"host": hostPID, "node": nodePID, "gateway": gatewayPID}
	tunneled, wireGuardErr := r.startWireGuard(ctx, backend.IP)
	relays, err := r.startHAProxy(ctx, clusterIP)
	r.tombolo = path{name: "Tombolo", from: client, to: clusterIP, ends: ends}
	r.haproxy = path{name: "HAProxy", from: client, to: r.host.Address().String(), ends: relays}
	r.wireGuard = path{name: "wireguard-go", from: client, to: tunneled}
	r.kubeProxy = path{name: "kube-proxy", from: neighbor, to: clusterIP}
	if site && err == nil {
		err = r.startSitePeer(ctx)
	}
	return r, errors.Join(hostErr, nodeErr, gatewayErr, wireGuardErr, err)
}

// createService returns the ClusterIP of a new Service for the pod of the same name.
func createService(ctx context.Context, cluster *testbed.Cluster, name string) (string, error) {
	return pods.CreateService(ctx, cluster, name, v1.ServicePort{Name: "flow", Port: flowPort}, v1.ServicePort{Name: "http", Port: httpPort})
}

// nodeMachine returns the machine that runs the node process of a node of nodes.StartPair.
func nodeMachine(cluster *testbed.Cluster, node string) *testbed.Host {
	return cluster.Host(node + "-process")
}

// startPod starts a pod on a node that has the name of its host.
func (r *rig) startPod(ctx context.Context, name, node string, ports ...v1.ContainerPort) (pods.Pod, error) {
	return r.program.Start(ctx, name, node, r.cluster.Host(node), ports...)
}
