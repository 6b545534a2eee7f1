// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// These constants follow from values.yaml.
const (
	imageTag = "demo"
	linkPort = 30470
	nodeName = "burst-0"
)

// demo holds the running components.
type demo struct {
	cluster      *testbed.Cluster
	worker, host *testbed.Host
	// binary is tombolo. The kubectl plugin is in the same directory.
	binary string
	// remotePod is a replica on the host, once the Deployment has overflowed.
	remotePod string
}

// start creates what a user has before installing Tombolo: a cluster, Tombolo's image, and a machine with containerd.
func start(ctx context.Context, state, binary string) (*demo, error) {
	heading("Start a cluster with one ordinary node, and a machine behind NAT that runs only containerd")
	cluster, err := testbed.Start(ctx, testbed.Options{StateDir: state, Log: os.Stdout, Detach: true, Images: images.MinimalSet})
	if err != nil {
		return nil, err
	}
	worker, err := nodes.StartClusterNetwork(ctx, cluster, fmt.Sprintf("--system-reserved=cpu=%d", onlineCPUs()-1))
	if err != nil {
		return nil, err
	}
	archive := filepath.Join(state, "tombolo-image.tar")
	if err := images.WriteFile(archive, images.Tombolo(binary, imageTag)); err != nil {
		return nil, err
	}
	if err := worker.Host.ImportImages(ctx, archive); err != nil {
		return nil, err
	}
	host, err := cluster.AddHost(ctx, "edge", testbed.HostOptions{BehindNAT: true, Bare: true, Isolated: true})
	if err != nil {
		return nil, err
	}
	return &demo{cluster: cluster, worker: worker.Host, host: host, binary: binary}, nil
}

// onlineCPUs returns the kubelet's CPU capacity, which ignores the CPU affinity that limits runtime.NumCPU.
func onlineCPUs() int {
	online, _ := filepath.Glob("/sys/devices/system/cpu/cpu[0-9]*/topology") // the pattern is valid
	return max(len(online), runtime.NumCPU())
}
