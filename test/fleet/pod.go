// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strconv"
	"strings"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The ports of a pool pod.
const (
	linkPort    = 8470
	peerPort    = 8471
	metricsPort = 8472
	forwardPort = 8473
)

// A Pod is the process of one slot.
type Pod struct {
	*testbed.Process
	Slot int
	// Binary, if set, replaces Options.Binary at the next start, and Args follow Options.NodeArgs.
	Binary string
	Args   []string

	pool    *Pool
	address netip.Addr
}

func (p *Pod) port(port uint16) string { return netip.AddrPortFrom(p.address, port).String() }

// LinkAddress is the host:port at which the running pod accepts hosts.
func (p *Pod) LinkAddress() string { return p.port(linkPort) }

// Start starts the process without waiting for it. Like a pod that a StatefulSet replaces, it gets a new address each time.
func (p *Pod) Start(ctx context.Context) (err error) {
	cluster, options := p.pool.cluster, p.pool.options
	if p.address, err = cluster.AddAddress(ctx); err != nil {
		return err
	}
	cert, key, err := cluster.ServingCert(NodeName(p.Slot), p.address)
	if err != nil {
		return err
	}
	// A real control plane has its own CPUs. Here, a hundred pods of equal priority would starve it.
	niceness := "10"
	if options.NormalPriority {
		niceness = "0"
	}
	cmd := cluster.Command(context.WithoutCancel(ctx), "nice", "-n", niceness, cmp.Or(p.Binary, options.Binary), "node",
		"--pool", Name, "--pool-slot", strconv.Itoa(p.Slot), "--pool-secret", namespace+"/"+stateName,
		"--kubeconfig", p.pool.kubeconfig(),
		"--node-ip", p.address.String(), "--address", p.address.String(), "--listen", p.LinkAddress(),
		"--pool-listen", p.port(forwardPort), "--peer-port", strconv.Itoa(peerPort), "--metrics-address", p.port(metricsPort),
		"--tls-cert-file", cert, "--tls-private-key-file", key, "--client-ca-from-cluster", "--register-with-taints=",
		"--network-policy=false") // as with "profile: minimal", which large pools use
	if options.ReleaseAfter != 0 {
		cmd.Args = append(cmd.Args, "--pool-release-after", options.ReleaseAfter.String())
	}
	cmd.Args, cmd.Env = append(cmd.Args, options.NodeArgs...), append(cmd.Environ(), options.NodeEnv...)
	cmd.Args = append(cmd.Args, p.Args...)
	p.Process, err = cluster.Run(NodeName(p.Slot), cmd)
	p.pool.Balancer.SetBackend(p.Slot, p.LinkAddress())
	return err
}

// Ready returns nil if the pod passes its readiness probe.
func (p *Pod) Ready(ctx context.Context) error {
	_, err := p.get(ctx, "/readyz")
	return err
}

// Metrics returns the pod's metrics in the text format.
func (p *Pod) Metrics(ctx context.Context) (string, error) { return p.get(ctx, "/metrics") }

// LinkUp reports whether the slot's node has an open connection on which its host has responded.
func (p *Pod) LinkUp(ctx context.Context) (bool, error) {
	metrics, err := p.Metrics(ctx)
	return strings.Contains(metrics, "\ntombolo_node_link_up 1\n"), err
}

func (p *Pod) get(ctx context.Context, path string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+p.port(metricsPort)+path, nil)
	if err != nil {
		return "", err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", fmt.Errorf("%w; log %s:\n%s", err, p.LogFile(), p.LogTail(3))
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("GET %s: %s: %s", request.URL, response.Status, body)
	}
	return string(body), err
}
