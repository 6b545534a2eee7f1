// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/tombolo-dev/tombolo/test/command"
	"github.com/tombolo-dev/tombolo/test/demo/show"
)

const (
	// clusterName also names the network.
	clusterName = "tombolo-demo"
	workerName  = clusterName + "-control-plane"
	// machineName names the machine's container and its volume.
	machineName = clusterName + "-machine"

	stateDir = "bin/demo-kind"
)

func main() {
	command.Run("demo-kind", run)
}

func run(ctx context.Context, args []string, out io.Writer) error {
	flags := flag.NewFlagSet("demo-kind", flag.ContinueOnError)
	version := flags.String("version", "", "the version that the binaries report")
	config := flags.String("config", "test/demo/kind/cluster.yaml", "kind's configuration of a cluster with one node")
	if err := flags.Parse(args); err != nil {
		return err
	}
	switch flags.Arg(0) {
	case "up":
		return up(ctx, *version, *config, out)
	case "down":
		return down(ctx)
	default:
		return fmt.Errorf("the argument must be up or down, not %q", flags.Arg(0))
	}
}

// down removes a demo, also one whose process died in the middle.
func down(ctx context.Context) error {
	if err := checkTools("kind"); err != nil {
		return err
	}
	d, err := newDemo(ctx)
	if err != nil {
		return err
	}
	if err := d.remove(ctx); err != nil {
		return err
	}
	if err := os.RemoveAll(d.state); err != nil {
		return err
	}
	_ = os.Remove(filepath.Dir(d.state)) // bin stays if it has other files
	return nil
}

// up recreates the demo and runs it. If a step fails, the containers stay for inspection until demo-kind-down removes them.
func up(ctx context.Context, version, config string, out io.Writer) error {
	begin := time.Now()
	if err := errors.Join(checkTools("kind", "kubectl", "helm"), checkProxies()); err != nil {
		return err
	}
	d, err := newDemo(ctx)
	if err != nil {
		return err
	}
	if err := d.checkKindVersion(ctx); err != nil {
		return err
	}
	if err := d.remove(ctx); err != nil {
		return fmt.Errorf("removing an earlier demo: %w", err)
	}
	if err := d.checkKernel(ctx); err != nil {
		return err
	}
	if err := d.build(ctx, version); err != nil {
		return err
	}
	setup, err := d.start(ctx, config)
	if err == nil {
		err = show.Run(ctx, setup)
	}
	if err != nil {
		return errors.Join(err, d.diagnose(ctx, out), errors.New("'make demo-kind-down' removes the demo"))
	}
	show.Heading(fmt.Sprintf("The demo took %.0f s", time.Since(begin).Seconds()))
	fmt.Fprintf(out, `
The cluster is still running. To use it:

  export KUBECONFIG="%[1]s/kubeconfig" PATH="%[1]s:$PATH"
  kubectl tombolo status
  kubectl scale deployment/web --replicas 6
  kubectl get pods -o wide

A shell on the host: %[2]s exec -it %[3]s bash
Remove the cluster: make demo-kind-down
`, d.state, d.engine.name, machineName)
	return nil
}
