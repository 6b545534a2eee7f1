// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/test/bench/flow"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// clientNode and peerNode are the nodes of nodes.StartPair.
	clientNode   = "node-1"
	peerNode     = "node-2"
	backendName  = "backend"
	podProgram   = "/program"
	startTimeout = 2 * time.Minute
)

// A rig is the cluster with its pods and relays.
type rig struct {
	cluster *testbed.Cluster
	// program is a copy of this binary that all hosts see.
	program string
	// host runs the client's pod and tombolo host, and nodeMachine runs tombolo node.
	host, nodeMachine *testbed.Host
	// The paths to the backend's Service.
	tombolo, haproxy, kubeProxy path
	// The paths to a pod on the other host. They are set only if the hosts form a site.
	site, direct path
}

func startRig(ctx context.Context, cluster *testbed.Cluster, binary string, site bool) (*rig, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	r := &rig{cluster: cluster, program: filepath.Join(cluster.StateDir(), "datapath-bench")}
	if output, err := cluster.Command(ctx, "install", self, r.program).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("copying this binary: %w: %s", err, output)
	}
	if err := nodes.StartPair(ctx, cluster, nodes.PairOptions{Kind: nodes.TomboloTLS, Binary: binary, Site: site}); err != nil {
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
	service, err := cluster.Client().CoreV1().Services(metav1.NamespaceDefault).Create(ctx, &v1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: backendName},
		Spec: v1.ServiceSpec{
			Selector: map[string]string{"app": backendName},
			Ports:    []v1.ServicePort{{Name: "flow", Port: flowPort}, {Name: "http", Port: httpPort}},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return nil, err
	}
	var client, neighbor pod
	var group errgroup.Group
	group.Go(func() error { _, err := r.startPod(ctx, backendName, nodes.Worker); return err })
	group.Go(func() (err error) { neighbor, err = r.startPod(ctx, "neighbor", nodes.Worker); return err })
	group.Go(func() (err error) { client, err = r.startPod(ctx, "client", clientNode); return err })
	if err := group.Wait(); err != nil {
		return nil, err
	}
	clusterIP := service.Spec.ClusterIP
	hostPID, hostErr := cluster.PID(clientNode + "-tombolo-host")
	nodePID, nodeErr := cluster.PID(clientNode + "-tombolo-node")
	relays, err := r.startHAProxy(ctx, clusterIP)
	r.tombolo = path{name: "Tombolo", from: client, to: clusterIP, ends: map[string]int{"host": hostPID, "node": nodePID}}
	r.haproxy = path{name: "HAProxy", from: client, to: r.host.Address().String(), ends: relays}
	r.kubeProxy = path{name: "kube-proxy", from: neighbor, to: clusterIP}
	if site && err == nil {
		err = r.startSitePeer(ctx)
	}
	return r, errors.Join(hostErr, nodeErr, err)
}

// nodeMachine returns the machine that runs the node process of a node of nodes.StartPair.
func nodeMachine(cluster *testbed.Cluster, node string) *testbed.Host {
	return cluster.Host(node + "-process")
}

// A pod is a running pod whose only container is the server.
type pod struct {
	host          *testbed.Host
	ip, container string
}

func (r *rig) startPod(ctx context.Context, name, node string, ports ...v1.ContainerPort) (pod, error) {
	pods := r.cluster.Client().CoreV1().Pods(metav1.NamespaceDefault)
	object, err := pods.Create(ctx, &v1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"app": name}},
		Spec: v1.PodSpec{
			NodeName: node,
			Containers: []v1.Container{{
				Name:            serverCommand,
				Image:           images.Busybox,
				ImagePullPolicy: v1.PullIfNotPresent,
				Command:         []string{podProgram, serverCommand},
				VolumeMounts:    []v1.VolumeMount{{Name: "program", MountPath: podProgram}},
				Ports:           ports,
			}},
			Volumes: []v1.Volume{{Name: "program", VolumeSource: v1.VolumeSource{HostPath: &v1.HostPathVolumeSource{Path: r.program}}}},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return pod{}, err
	}
	if err := wait.PollUntilContextTimeout(ctx, time.Second, startTimeout, true, func(ctx context.Context) (bool, error) {
		object, err = pods.Get(ctx, name, metav1.GetOptions{})
		return err == nil && object.Status.Phase == v1.PodRunning, err
	}); err != nil {
		return pod{}, fmt.Errorf("waiting for the pod %s: %w", name, err)
	}
	container := strings.TrimPrefix(object.Status.ContainerStatuses[0].ContainerID, "containerd://")
	return pod{host: r.cluster.Host(node), ip: object.Status.PodIP, container: container}, nil
}

// runClient runs a client in the pod. It bypasses the link, which is being measured.
func (p pod) runClient(ctx context.Context, l load, ip string, duration time.Duration) (work flow.Work, err error) {
	out, err := p.host.Crictl(ctx, "exec", p.container, podProgram, clientCommand, string(l), ip, duration.String())
	if err != nil {
		return work, err
	}
	err = json.Unmarshal([]byte(out), &work)
	return work, err
}
