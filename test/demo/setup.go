// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"

	"github.com/tombolo-dev/tombolo/test/demo/show"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// invitation matches the token and the endpoint in a join line.
var invitation = regexp.MustCompile(`[^\s']+@[^\s']+`)

// path lists the directories of kubectl, helm and Tombolo's binaries.
func (d *demo) path() string { return d.cluster.Bin() + ":" + filepath.Dir(d.binary) }

// setup describes the testbed to the steps, whose commands write nothing to the user's home directory.
func (d *demo) setup() show.Setup {
	endpoint := netip.AddrPortFrom(d.worker.Address(), linkPort).String()
	return show.Setup{
		Command: d.cluster.Command, Env: []string{
			"KUBECONFIG=" + d.cluster.Kubeconfig(),
			"PATH=" + d.path() + ":" + os.Getenv("PATH"),
			"HOME=" + filepath.Join(d.cluster.StateDir(), "home"),
		},
		Machine: machine{Host: d.host, binary: d.binary, endpoint: endpoint},
		Install: "helm install tombolo charts/tombolo --namespace tombolo --create-namespace --wait --hide-notes \\\n" +
			"    --values test/demo/values.yaml --set 'pools[0].endpoint=" + endpoint + "'",
		Endpoint: endpoint,
		Worker:   nodes.Worker,
		Node:     nodeName,
	}
}

// machine is the testbed's host behind NAT.
type machine struct {
	*testbed.Host
	binary, endpoint string
}

func (m machine) Join(ctx context.Context, line string) error {
	fmt.Println("\nOn a real machine, this line installs a systemd service. The demo's machine has no systemd, so it runs:")

	fmt.Printf("\nedge# tombolo host join TOKEN@%s\n", m.endpoint)
	launcher := nodes.NewJoiningHost(m.Host, m.binary, m.endpoint)
	joined, err := launcher.Join(ctx, invitation.FindString(line))
	if err != nil {
		return err
	}
	fmt.Print(joined)

	fmt.Printf("\nedge# tombolo host --connect %s &\n", m.endpoint)
	return launcher.StartHostProcess()
}

// handOver prints how to use the running cluster.
func (d *demo) handOver() {
	fmt.Printf(`
The cluster is still running. Its only image is busybox:1.37, and it has no internet access. To use it, as root:

  export KUBECONFIG=%s PATH="%s:$PATH"
  kubectl tombolo status
  kubectl scale deployment/web --replicas 6
  kubectl get pods -o wide

Component logs: %s
A shell on the host: %s bash
Remove the cluster: make demo-down
`, d.cluster.Kubeconfig(), d.path(), d.cluster.LogDir(), d.host.EnterScript())
}
