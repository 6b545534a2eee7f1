// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/test/bench/flow"
	"github.com/tombolo-dev/tombolo/test/command"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The subcommands with which this binary re-executes itself.
const (
	serverCommand = "server"
	clientCommand = "client"
)

const (
	serverNode = "node-1"
	// Each path has its own port. The pod sees the same client address on both, so their connections could otherwise collide.
	gatewayPort, directPort = 8080, 8081
	startTimeout            = 2 * time.Minute
)

type options struct {
	tombolo      string
	rounds, rate int
}

func main() { command.Run("gateway", run) }

func run(ctx context.Context, args []string, out io.Writer) error {
	if len(args) == 1 && args[0] == serverCommand {
		group, ctx := errgroup.WithContext(ctx)
		group.Go(func() error { return flow.Serve(ctx, gatewayPort) })
		group.Go(func() error { return flow.Serve(ctx, directPort) })
		return group.Wait()
	}
	var o options
	flags := flag.NewFlagSet("gateway", flag.ContinueOnError)
	flags.StringVar(&o.tombolo, "tombolo", "bin/tombolo", "the tombolo binary")
	flags.IntVar(&o.rounds, "rounds", 5, "number of times that each metric is measured on each path")
	flags.IntVar(&o.rate, "rate", 100, "rate in Mbit/s to which the host's uplink is limited for the last metric")
	if err := flags.Parse(args); err != nil {
		return err
	}
	switch rest := flags.Args(); {
	case o.rounds < 1 || o.rate < 1:
		return errors.New("-rounds and -rate must be at least 1")
	case len(rest) > 3 && rest[0] == clientCommand:
		return compare(ctx, out, o.rounds, rest[1], rest[2], rest[3:])
	case len(rest) > 0:
		return fmt.Errorf("unexpected argument %q: give only flags", rest[0])
	}
	return o.measure(ctx, out)
}

func (o *options) measure(ctx context.Context, out io.Writer) (err error) {
	self, selfErr := os.Executable()
	binary, err := filepath.Abs(o.tombolo)
	if err := errors.Join(selfErr, err); err != nil {
		return err
	}
	cluster, err := testbed.Start(ctx, testbed.Options{Log: os.Stderr})
	if err != nil {
		return err
	}
	defer func() {
		if err = errors.Join(err, cluster.Stop(context.WithoutCancel(ctx))); err != nil {
			err = fmt.Errorf("%w\nlogs: %s", err, cluster.LogDir())
		} else {
			err = os.RemoveAll(cluster.StateDir())
		}
	}()
	// Each host has its own /var and /run, so the binary must be in the directory that they share.
	program := filepath.Join(cluster.StateDir(), "gateway-bench")
	if output, err := cluster.Command(ctx, "install", self, program).CombinedOutput(); err != nil {
		return fmt.Errorf("copying this binary: %w: %s", err, output)
	}
	if err := nodes.StartPair(ctx, cluster, nodes.PairOptions{Kind: nodes.TomboloTLS, Binary: binary}); err != nil {
		return err
	}
	podIP, err := startServer(ctx, cluster, program)
	if err != nil {
		return err
	}
	host := cluster.Host(serverNode)
	direct, gateway := net.JoinHostPort(host.Address().String(), strconv.Itoa(directPort)), net.JoinHostPort(podIP, strconv.Itoa(gatewayPort))
	client := func(metrics ...string) error {
		cmd := cluster.Host(nodes.Worker).Command(ctx, program, append([]string{"-rounds", strconv.Itoa(o.rounds), clientCommand, direct, gateway}, metrics...)...)
		cmd.Stdout, cmd.Stderr = out, os.Stderr
		return cmd.Run()
	}
	fmt.Fprintf(out, rowFormat, "median of the rounds", "direct", "gateway", "ratio [least-most]")
	if err := client("connect", "tcp", "udp", "upload", "download"); err != nil {
		return err
	}
	if _, err := host.Exec(ctx, "tc", strings.Fields(fmt.Sprintf("qdisc add dev eth0 root tbf rate %dmbit burst 128kb latency 20ms", o.rate))...); err != nil {
		return err
	}
	fmt.Fprintf(out, "with the host's uplink limited to %d Mbit/s:\n", o.rate)
	if err := client("download"); err != nil {
		return err
	}
	load, err := os.ReadFile("/proc/loadavg")
	fmt.Fprintf(out, "load average: %s", load)
	return err
}

// startServer runs the server in a pod on the host, and returns the pod's IP.
func startServer(ctx context.Context, cluster *testbed.Cluster, program string) (string, error) {
	pods := cluster.Client().CoreV1().Pods(metav1.NamespaceDefault)
	pod, err := pods.Create(ctx, &v1.Pod{Name: serverCommand, Spec: v1.PodSpec{
		NodeName: serverNode,
		Containers: []v1.Container{{
			Name: serverCommand, Image: images.Busybox, ImagePullPolicy: v1.PullIfNotPresent, Command: []string{"/program", serverCommand},
			VolumeMounts: []v1.VolumeMount{{Name: "program", MountPath: "/program"}},
			Ports: []v1.ContainerPort{
				{
					ContainerPort: directPort,
					HostPort:      directPort,
				}, {ContainerPort: directPort, HostPort: directPort, Protocol: v1.ProtocolUDP},
			},
		}},
		Volumes: []v1.Volume{{Name: "program", HostPath: &v1.HostPathVolumeSource{Path: program}}},
	}}, metav1.CreateOptions{})
	if err != nil {
		return "", err
	}
	if err := wait.PollUntilContextTimeout(ctx, time.Second, startTimeout, true, func(ctx context.Context) (bool, error) {
		pod, err = pods.Get(ctx, serverCommand, metav1.GetOptions{})
		return err == nil && pod.Status.Phase == v1.PodRunning, err
	}); err != nil {
		return "", fmt.Errorf("waiting for the server's pod: %w", err)
	}
	return pod.Status.PodIP, nil
}
