// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"strconv"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// site is a host behind NAT and its node.
type site struct {
	cluster *testbed.Cluster
	host    *testbed.Host
}

// startSite starts both processes. It does not wait for the Node.
func startSite(ctx context.Context, cluster *testbed.Cluster, binary, name string) (*site, error) {
	host, err := cluster.AddHost(ctx, name, testbed.HostOptions{BehindNAT: true, Bare: true, Isolated: true})
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(host.Dir(), "link")
	file := func(name string) string { return filepath.Join(dir, name) }
	for _, args := range [][]string{{"init"}, {"host", "--name", name}, {"node", "--name", name}} {
		if out, err := cluster.Command(ctx, binary, append(append([]string{"pki"}, args...), "--dir", dir)...).CombinedOutput(); err != nil {
			return nil, fmt.Errorf("tombolo pki %v: %w\n%s", args, err, out)
		}
	}
	kubeconfig, kubeconfigErr := cluster.NodeKubeconfig(name)
	cert, key, certErr := cluster.ServingCert(name, cluster.Address())
	apiPort, apiErr := cluster.FreePort()
	linkPort, linkErr := cluster.FreePort()
	if err := errors.Join(kubeconfigErr, certErr, apiErr, linkErr, nodes.AuthorizeClusterNetwork(ctx, cluster, name)); err != nil {
		return nil, err
	}
	listen, lasting := net.JoinHostPort(cluster.Address().String(), strconv.Itoa(linkPort)), context.WithoutCancel(ctx)
	_, nodeErr := cluster.Run(name+"-tombolo-node", cluster.Command(lasting, binary, "node", "--name", name, "--kubeconfig", kubeconfig,
		"--node-ip", cluster.Address().String(), "--port", strconv.Itoa(apiPort), "--register-with-taints=",
		"--tls-cert-file", cert, "--tls-private-key-file", key, "--client-ca-file", cluster.CAFile(),
		"--host", "reverse://"+name, "--listen", listen, "--host-ca-file", file("ca.crt"),
		"--host-cert-file", file("node-"+name+".crt"), "--host-key-file", file("node-"+name+".key"),
		"--pod-cidr", host.PodCIDR().String(), "--cluster-network=on", "--offline",
		"--eviction-hard=memory.available<100Mi,nodefs.available<1%")) // the default evicts the pods on a nearly full disk
	_, hostErr := host.Run("tombolo-host", host.Command(lasting, binary, "host", "--containerd", host.ContainerdSocket(),
		"--root", filepath.Join(host.Dir(), "tombolo"), "--pod-logs-dir", filepath.Join(host.Dir(), "log", "pods"),
		"--connect", listen, "--client-ca-file", file("ca.crt"),
		"--tls-cert-file", file("host-"+name+".crt"), "--tls-private-key-file", file("host-"+name+".key"),
		"--image-gc-high-threshold=100", "--offline-max=1h"))
	return &site{cluster: cluster, host: host}, errors.Join(nodeErr, hostErr)
}
