// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// compareSandboxes starts sandboxes alternately on a host with the bridge CNI plugin and on one with the built-in plugin.
func (o *options) compareSandboxes(ctx context.Context, cluster *testbed.Cluster, out io.Writer) error {
	f := newResults([]string{"bridge", "built-in"})
	var runtimes []runtimeapi.RuntimeServiceClient
	for i, name := range f.Targets {
		builtIn := i == 1
		host, err := cluster.AddHost(ctx, name, testbed.HostOptions{Internet: true, Bare: builtIn})
		if err == nil && builtIn {
			err = o.installPlugin(ctx, cluster, host)
		}
		if err != nil {
			return err
		}
		connection, err := dialCRI(host)
		if err != nil {
			return err
		}
		defer connection.Close()
		runtimes = append(runtimes, runtimeapi.NewRuntimeServiceClient(connection))
	}
	for round := range o.sandboxes + 1 {
		for metric, ports := range map[string][]*runtimeapi.PortMapping{
			"start a sandbox, ms":                 nil,
			"start a sandbox with a hostPort, ms": {{ContainerPort: 80, HostPort: 8080}},
		} {
			for turn := range runtimes {
				i := (round + turn) % len(runtimes)
				took, err := timeSandbox(ctx, runtimes[i], ports)
				if err != nil {
					return fmt.Errorf("%s: %w", f.Targets[i], err)
				}
				if s := f.Samples[f.Targets[i]]; round > 0 { // the first round creates the bridge and fills caches
					s[metric] = append(s[metric], took.Seconds()*1000)
				}
			}
		}
	}
	return o.report(f, out)
}

// installPlugin runs a node until the host has the built-in pod network. It then stops the node, which would remove unknown sandboxes.
func (o *options) installPlugin(ctx context.Context, cluster *testbed.Cluster, host *testbed.Host) error {
	if err := nodes.AuthorizeClusterNetwork(ctx, cluster, host.Name()); err != nil {
		return err
	}
	n, err := nodes.Start(ctx, cluster, host, nodes.TomboloTLS, o.tombolo, "--pod-cidr="+host.PodCIDR().String())
	if err != nil {
		return err
	}
	return n.Stop(ctx)
}

// timeSandbox returns the duration of RunPodSandbox, and removes the sandbox.
func timeSandbox(ctx context.Context, runtime runtimeapi.RuntimeServiceClient, ports []*runtimeapi.PortMapping) (time.Duration, error) {
	begin := time.Now()
	sandbox, err := runtime.RunPodSandbox(ctx, &runtimeapi.RunPodSandboxRequest{Config: &runtimeapi.PodSandboxConfig{
		Metadata:     &runtimeapi.PodSandboxMetadata{Name: "timed", Uid: "timed", Namespace: namespace},
		PortMappings: ports, Linux: &runtimeapi.LinuxPodSandboxConfig{},
	}})
	if err != nil {
		return 0, err
	}
	took := time.Since(begin)
	_, stopErr := runtime.StopPodSandbox(ctx, &runtimeapi.StopPodSandboxRequest{PodSandboxId: sandbox.PodSandboxId})
	_, removeErr := runtime.RemovePodSandbox(ctx, &runtimeapi.RemovePodSandboxRequest{PodSandboxId: sandbox.PodSandboxId})
	return took, errors.Join(stopErr, removeErr)
}
