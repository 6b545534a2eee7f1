// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"path/filepath"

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
	if err := nodes.AuthorizeClusterNetwork(ctx, cluster, name); err != nil {
		return nil, err
	}
	launcher := &nodes.Tombolo{
		Setup:    &nodes.Setup{Cluster: cluster, Binary: binary},
		NodeName: name,
		Host:     host,
		Reverse:  true,
		HostArgs: []string{"--offline-max=1h"},
		NodeArgs: []string{
			"--pod-cidr", host.PodCIDR().String(), "--cluster-network=on", "--offline",
			"--eviction-hard=memory.available<100Mi,nodefs.available<1%", // the default evicts the pods on a nearly full disk
		},
	}
	if err := launcher.Setup.CreateCA(ctx, filepath.Join(host.Dir(), "link")); err != nil {
		return nil, err
	}
	if err := launcher.PrepareNode(ctx); err != nil {
		return nil, err
	}
	return &site{cluster: cluster, host: host}, errors.Join(launcher.StartNodeProcess(), launcher.StartHostProcess())
}
